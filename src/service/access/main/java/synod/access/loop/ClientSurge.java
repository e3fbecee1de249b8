package synod.access.loop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Whether clients arrive faster than the node can serve them, as a fleet does after a restart. The
 * server reports it, and the APIs then gather or postpone the work that can wait. Confined to the
 * loop.
 */
public final class ClientSurge {
  /** Clients arrive in waves, so a surge ends only after this time without a report. */
  public static final Duration QUIET = Duration.ofMillis(500);

  /** The longest time for which {@link #gather} holds a request. */
  static final Duration MAX_PAUSE = Duration.ofMillis(200);

  /** The pause is at most this part of the surge's age, so that a short burst barely notices it. */
  private static final int PAUSES_PER_AGE = 10;

  private final Loop loop;
  private List<Runnable> gathered = new ArrayList<>();
  private long releasedAt;
  private long beganAt;
  private boolean wasReported;
  private long reportedAt;

  /** The number of clients that have left soon after they came, and have not been replaced. */
  private int departed;

  public ClientSurge(Loop loop) {
    this.loop = loop;
  }

  /**
   * Records that a new client has been admitted. One that only replaces a {@linkplain #leftEarly
   * departed} one makes no surge. Clients that connect for each request would otherwise return
   * together after each batch, and so keep the surge alive for as long as they work.
   *
   * @param isCrowded whether many other connections have to wait
   */
  public void admitted(boolean isCrowded) {
    if (departed > 0) {
      departed--;
    } else if (isCrowded) {
      report();
    }
  }

  /** Records that an admitted client has closed its connection soon after opening it. */
  public void leftEarly() {
    departed++;
  }

  private void report() {
    if (!isActive()) {
      beganAt = loop.now();
    }
    wasReported = true;
    reportedAt = loop.now();
  }

  public boolean isActive() {
    return wasReported && !loop.hasPassed(QUIET, reportedAt);
  }

  /**
   * Passes a request on to the cluster, in the order of the calls. During a surge, the requests
   * leave together, because each slot costs every member far more than a command in it does.
   */
  public void gather(Runnable request) {
    if (!gathered.isEmpty()) {
      gathered.add(request);
    } else if (isActive()) {
      gathered.add(request);
      long pause = Math.min(MAX_PAUSE.toNanos(), (loop.now() - beganAt) / PAUSES_PER_AGE);
      loop.after(Duration.ofNanos(Math.max(0, releasedAt + pause - loop.now())), this::release);
    } else {
      request.run();
    }
  }

  private void release() {
    releasedAt = loop.now();
    List<Runnable> requests = gathered;
    gathered = new ArrayList<>();
    requests.forEach(Runnable::run);
  }
}
