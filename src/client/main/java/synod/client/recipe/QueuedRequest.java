package synod.client.recipe;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import synod.client.Pending;
import synod.client.Range;
import synod.client.RangeResult;
import synod.client.SynodClient;
import synod.client.Watch;
import synod.client.exception.RefusedException;
import synod.model.KeyChange;
import synod.model.request.Outcome.Reason;

/** A queued lock request that waits for its predecessor. */
final class QueuedRequest {
  /** Delay before the queue is read again if no node responds. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final SynodClient client;
  private final Range before;
  private final Ownership place;
  private final Pending<Ownership> turn;

  /**
   * @param before selects the request's predecessor
   * @param turn completed when no predecessor remains; cancelling it removes the request from the
   *     queue
   */
  QueuedRequest(SynodClient client, Range before, Ownership place, Pending<Ownership> turn) {
    this.client = client;
    this.before = before;
    this.place = place;
    this.turn = turn;
  }

  void begin() {
    place.lost().thenAccept(this::fail);
    turn.whenComplete(
        (owned, failure) -> {
          if (failure != null) {
            place.release();
          }
        });
    look();
  }

  private void fail(String why) {
    turn.completeExceptionally(
        new RefusedException(Reason.UNAVAILABLE, "lost the position in the queue: " + why));
  }

  private void look() {
    if (turn.isDone()) {
      return;
    }
    // Read the predecessor first, and then this request's own key. No new predecessor can appear,
    // so if the first read finds none, there is still none at the time of the second read.
    CompletableFuture<RangeResult> previous = client.range(before);
    client
        .get(place.key())
        .thenAcceptBoth(
            previous,
            (own, found) -> {
              if (own.found() == null) {
                fail("somebody has deleted the key");
              } else if (!found.entries().isEmpty()) {
                awaitDeletion(found.entries().get(0).key(), found.revision() + 1);
              } else if (!place.begin(turn)) {
                fail("its lease could not be renewed in time");
              }
            })
        .exceptionally(
            failure -> {
              client.scheduler().later(PAUSE, this::look);
              return null;
            });
  }

  private void awaitDeletion(byte[] other, long from) {
    CompletableFuture<Void> deleted = new CompletableFuture<>();
    Watch watch =
        client.watch(
            other,
            from,
            (changes, revision) -> {
              if (changes.stream().anyMatch(KeyChange::isDelete)) {
                deleted.complete(null);
              }
            });
    watch.ended().whenComplete((end, failure) -> look());
    deleted.thenRun(watch::close);
    turn.whenComplete((owned, failure) -> watch.close());
  }
}
