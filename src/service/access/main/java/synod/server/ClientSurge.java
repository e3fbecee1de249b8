package synod.server;

import java.time.Duration;

/**
 * Whether clients arrive faster than the node can serve them, as a fleet does after a restart. The
 * server reports it, and the APIs then gather or postpone the work that can wait. Confined to the
 * loop.
 */
public final class ClientSurge {
  /** Clients arrive in waves, so a surge ends only after this time without a report. */
  public static final Duration QUIET = Duration.ofMillis(500);

  private final Loop loop;
  private boolean wasReported;
  private long reportedAt;

  public ClientSurge(Loop loop) {
    this.loop = loop;
  }

  /** Records that a new client has been admitted while many other connections had to wait. */
  public void report() {
    wasReported = true;
    reportedAt = loop.now();
  }

  public boolean isActive() {
    return wasReported && !loop.hasPassed(QUIET, reportedAt);
  }
}
