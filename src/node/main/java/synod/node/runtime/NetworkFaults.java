package synod.node.runtime;

/** The network between replicas, as a test of an application wants it: messages late, or lost. */
@FunctionalInterface
public interface NetworkFaults {
  /**
   * Carries one message of the protocol. Must not block; may be called by several threads.
   *
   * @param to the other replica's name
   * @param transmission sends the message. May be run later and by any thread, or never
   */
  void carry(String to, Runnable transmission);
}
