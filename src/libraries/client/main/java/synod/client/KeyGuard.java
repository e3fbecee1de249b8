package synod.client;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import synod.model.KeyRange;
import synod.model.KeyValue;

/**
 * Notices that the key of a holder is gone, because an operator can delete it or revoke its lease.
 * It keeps trying while the key is held.
 *
 * @param isOwn whether an entry of the key is still the holder's
 * @param ended completes when the holder no longer needs to know
 * @param onGone may be called more than once
 */
record KeyGuard(
    SynodClient client,
    byte[] key,
    Predicate<KeyValue> isOwn,
    BooleanSupplier isHeld,
    CompletionStage<?> ended,
    Runnable onGone) {

  /** Reads the key, and then watches it. The name of what is held appears in the log. */
  void start(String name) {
    check(new RetryLogger(Internals.context(client), "check the ownership of " + name));
  }

  private void check(RetryLogger retries) {
    if (isHeld.getAsBoolean()) {
      client
          .get(key)
          .whenComplete(
              (read, failure) -> {
                if (failure != null) {
                  checkAgain(retries, failure);
                } else if (confirm(read.entry())) {
                  retries.succeeded();
                  watch(read.revision() + 1, retries);
                }
              });
    }
  }

  private void checkAgain(RetryLogger retries, Throwable failure) {
    if (isHeld.getAsBoolean()) {
      retries.failed(failure);
      Retries.later(client, () -> check(retries));
    }
  }

  /** Returns whether the entry is the holder's, and reports the loss if it is not. */
  private boolean confirm(Optional<KeyValue> entry) {
    boolean isThere = entry.filter(isOwn).isPresent();
    if (!isThere) {
      onGone.run();
    }
    return isThere;
  }

  private void watch(long from, RetryLogger retries) {
    Watch watch =
        client.watchEach(
            WatchQuery.of(KeyRange.of(key)).from(from), change -> confirm(change.entry()));
    ended.thenRun(watch::close);
    watch
        .ended()
        .whenComplete(
            (end, failure) -> {
              if (failure != null) {
                Retries.later(client, () -> check(retries));
              }
            });
  }
}
