package synod.client;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import synod.model.LossReason;

/**
 * One permit of a {@link SynodSemaphore}, which any thread may release. It can be lost in the same
 * ways as an {@link Ownership}. It has no fencing token, because a newer holder does not make the
 * older holders invalid. Thread-safe.
 */
public final class Permit implements AutoCloseable {
  private final Ownership ownership;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  Permit(Ownership ownership) {
    this.ownership = ownership;
  }

  /** Returns whether this process still holds the permit, according to its own clock. */
  public boolean isHeld() {
    return ownership.isHeld();
  }

  /** Completes with a message when the permit is lost, as {@link Ownership#lost} does. */
  public CompletionStage<String> lost() {
    return ownership.lost();
  }

  /** Returns why the permit was lost; empty if it is held or was released in time. */
  public Optional<LossReason> lossReason() {
    return ownership.lossReason();
  }

  /**
   * Returns the permit to the semaphore without blocking, as {@link Ownership#release} does.
   *
   * @throws IllegalStateException if the permit has already been released or closed
   */
  public Pending<Void> release() {
    if (isReleased.getAndSet(true)) {
      throw new IllegalStateException(
          "the permit " + ownership.name() + " was already released: release each permit once");
    }
    return ownership.release();
  }

  /**
   * Releases the permit unless it has been released, and waits or reports a loss as {@link
   * Ownership#close} does.
   */
  @Override
  public void close() {
    isReleased.set(true);
    ownership.close();
  }
}
