package synod.access;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.access.loop.Loop;
import synod.model.Reason;
import synod.model.internal.Principal;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.health.NodeMonitor;
import synod.node.request.RequestService;
import synod.platform.concurrent.Timers;

/**
 * Waits until the latest view is recent enough for a read. A read that needs a future revision
 * waits outside the gateway, and ends when its client disconnects. Confined to the event loop.
 */
final class ReadBarriers {
  /** How long a read waits in the gateway for a revision that is about to be applied. */
  private static final Duration EARLY_TIMEOUT = Duration.ofMillis(10);

  /** Maximum number of reads that wait in the gateway for a revision. */
  private static final int MAX_EARLY_READS = 64;

  private final Loop loop;
  private final RequestService requests;
  private final NodeMonitor monitor;
  private int earlyReads;

  ReadBarriers(Loop loop, RequestService requests, NodeMonitor monitor) {
    this.loop = loop;
    this.requests = requests;
    this.monitor = monitor;
  }

  /**
   * The result pins no view, and stays valid for the read however long its response has to wait.
   */
  CompletionStage<Outcome> await(Requester requester, Operation.Read read, Duration timeout) {
    Principal client = requester.principal();
    if (!(read instanceof Operation.StaleRead stale)
        || stale.minRevision() == 0
        || monitor.summary().revision() >= stale.minRevision()
        || monitor.whyStalled().isPresent()) {
      return requests.awaitView(client, read, timeout);
    }
    if (earlyReads >= MAX_EARLY_READS) {
      return awaitRevision(requester, client, stale, timeout);
    }
    earlyReads++;
    return requests
        .awaitView(client, read, timeout.compareTo(EARLY_TIMEOUT) < 0 ? timeout : EARLY_TIMEOUT)
        .whenComplete((outcome, failure) -> earlyReads--)
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.Refused && monitor.summary().takesRequests()
                    ? awaitRevision(requester, client, stale, timeout)
                    : CompletableFuture.completedFuture(outcome));
  }

  /** Waits for the revision outside the gateway. One write can wake all reads that wait. */
  private CompletionStage<Outcome> awaitRevision(
      Requester requester, Principal client, Operation.StaleRead read, Duration timeout) {
    CompletableFuture<Boolean> reached = monitor.waiters().reached(read.minRevision());
    requester.waitsFor(reached, () -> reached.complete(false));
    return Timers.completeOnTimeout(reached, false, timeout)
        .thenComposeAsync(
            isThere -> {
              requester.checkAccess();
              // The request service refuses the read of a stalled replica, and says why.
              return isThere || monitor.whyStalled().isPresent()
                  ? requests.awaitView(client, read, timeout)
                  : CompletableFuture.completedFuture(
                      new Outcome.Refused(
                          Reason.UNAVAILABLE,
                          "this replica has not reached revision " + read.minRevision() + " yet"));
            },
            loop);
  }
}
