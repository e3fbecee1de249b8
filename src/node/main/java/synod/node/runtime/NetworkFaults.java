package synod.node.runtime;

/** Lets an application's test delay or drop the messages between replicas. */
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
