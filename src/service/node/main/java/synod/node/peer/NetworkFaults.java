package synod.node.peer;

/** Lets an application's test delay or drop the messages between replicas. */
@FunctionalInterface
public interface NetworkFaults {
  /**
   * Intercepts one protocol message. Must not block; may be called by several threads.
   *
   * @param to the name of the destination replica
   * @param transmission sends the message; may be run later, on any thread, or not at all
   */
  void intercept(String to, Runnable transmission);
}
