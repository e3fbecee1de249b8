package synod.node.state;

/**
 * Tells the membership actor of a change that the other members should learn at once, instead of
 * with the next periodic report. Thread-safe.
 */
public final class ReportTrigger {
  private volatile Runnable action = () -> {};

  /** Sets the action of {@link #fire}. It must not block. */
  public void onFire(Runnable next) {
    action = next;
  }

  public void fire() {
    action.run();
  }
}
