package synod.client.recipe;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.client.Pending;
import synod.client.SynodClient;
import synod.model.KeyValue;

/** A counter shared between processes, stored as decimal text in one key. Thread-safe. */
public final class Counter {
  private final SynodClient client;
  private final String key;

  public Counter(SynodClient client, String key) {
    this.client = client;
    this.key = key;
  }

  /**
   * Atomically adds to the counter, which starts at 0.
   *
   * @return the new value; fails with an {@link synod.client.exception.UnknownOutcomeException} if
   *     the addition may or may not have been applied
   */
  public Pending<Long> add(long number) {
    return Pending.of(tryAdd(number));
  }

  private CompletionStage<Long> tryAdd(long number) {
    return client
        .get(key)
        .thenCompose(
            read -> {
              KeyValue found = read.found();
              long next = number + (found == null ? 0 : Long.parseLong(found.text()));
              long revision = found == null ? 0 : found.modRevision();
              return client
                  .compareAndSet(key, revision, Long.toString(next))
                  .thenCompose(
                      written ->
                          written.isApplied()
                              ? CompletableFuture.completedStage(next)
                              : tryAdd(number));
            });
  }
}
