package synod.server.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.client.Pending;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.client.TxnResult;
import synod.client.config.ClientSettings;
import synod.server.OneNode;

/**
 * Tests that the Java clients get a transaction's entries from the view that was pinned when the
 * transaction was applied.
 */
class TransactionRepliesIT {
  private static final int KEYS = 12;

  @TempDir static Path directory;
  private static OneNode node;

  @BeforeAll
  static void start() throws Exception {
    node = new OneNode(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  /**
   * A client that gives up on an attempt repeats the transaction, and gets only the result that its
   * session has kept. The view belongs to the first attempt.
   */
  private static ClientSettings withoutFailover() {
    return ClientSettings.builder()
        .address("127.0.0.1:" + node.uri("/").getPort())
        .requestTimeout(Duration.ofMinutes(1))
        .attemptTimeout(Duration.ofMinutes(1))
        .build();
  }

  @ParameterizedTest
  @CsvSource({
    "false, 1, 20",
    "false, 1000, 300",
    "false, 200000, 8",
    "true, 1, 20",
    "true, 200000, 3"
  })
  void aCompactionRightAfterATransactionTakesNothingFromItsReply(
      boolean isEmbedded, int valueBytes, int transactions) {
    try (SynodClient client =
        isEmbedded ? node.localClient() : SynodClient.connect(withoutFailover())) {
      String value = "v".repeat(valueBytes);
      long revision = 0;
      for (int i = 0; i < KEYS; i++) {
        revision = client.transaction().put("k/" + i, value).commit().block().revision();
      }

      RangeQuery all = RangeQuery.prefix("k/");
      List<Pending<TxnResult>> replies = new ArrayList<>();
      for (int i = 0; i < transactions; i++) {
        replies.add(
            client
                .transaction()
                .get(all)
                .put("other", "")
                .get("none")
                .get(all.keysOnly())
                .commit());
        client.compact(++revision);
      }

      for (Pending<TxnResult> reply : replies) {
        List<TxnResult.StepResult> steps = reply.block().steps();
        assertThat(steps).allMatch(TxnResult.StepResult::isComplete);
        assertThat(steps)
            .extracting(step -> step.entries().size())
            .containsExactly(KEYS, 0, 0, KEYS);
        assertThat(steps.get(0).entries()).allMatch(entry -> entry.value().length == valueBytes);
        assertThat(steps.get(3).entries()).allMatch(entry -> entry.value().length == 0);
      }
    }
  }
}
