package synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.internal.Query;
import synod.model.request.Outcome;

class RevisionPollerTest {
  private final ManualStore store = new ManualStore();
  private final RevisionPoller revisions = new RevisionPoller(new ClientContext(store, store));

  private void await(long revision, long seen) {
    revisions.await(revision, seen, KeyRange.ALL, new CompletableFuture<>(), () -> {});
  }

  @Test
  void pollingResumesAfterAScheduledPollHasLostItsWaiters() {
    await(3, 1);
    store.reply(new Outcome.Answered(new Query.KeyAnswer(null, 2), 2));
    await(3, 3);
    store.timers.remove().run();
    assertThat(store.sent).isEmpty();

    await(4, 3);
    store.timers.remove().run();

    assertThat(store.sent).hasSize(1);
  }
}
