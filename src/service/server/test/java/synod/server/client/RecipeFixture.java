package synod.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.model.Reason;
import synod.server.OneNode;
import synod.testsupport.Await;

/** A real node and a client for the tests of recipes. Each test uses its own keys. */
abstract class RecipeFixture {
  static final Duration SHORT_TTL = Duration.ofSeconds(2);

  /** A test with this TTL would time out if it had to wait for a lease to expire. */
  static final Duration LONG_TTL = Duration.ofMinutes(5);

  @TempDir static Path directory;
  static OneNode node;
  static SynodClient client;
  static ExecutorService threads;

  @BeforeAll
  static void start() throws Exception {
    threads = Executors.newCachedThreadPool();
    // These timeouts admit the short TTL.
    node =
        new OneNode(
            directory,
            "synod.timing { election-timeout-min = 480 ms, election-timeout-max = 500 ms }");
    client = connect(node.uri("/").getPort());
  }

  @AfterAll
  static void stop() throws Exception {
    threads.shutdownNow();
    client.close();
    node.close();
  }

  static SynodClient connect(int port) {
    return SynodClient.connect(ClientSettings.builder().node("n1", "127.0.0.1", port).build());
  }

  static void awaitKeys(String prefix, int count) {
    Await.until(() -> keys(prefix) == count);
  }

  static long keys(String prefix) {
    return client.count(RangeQuery.prefix(prefix)).block();
  }

  /** Starts counting the requests of a client, except for its long polls. */
  static AtomicInteger countRequests(SynodClient counted) {
    AtomicInteger requests = new AtomicInteger();
    InternalClient.operations(counted)
        .observe((operation, outcome, nanos) -> requests.incrementAndGet());
    return requests;
  }

  static <T> T get(Future<T> future) throws Exception {
    return future.get(20, TimeUnit.SECONDS);
  }

  static void isClosed(Throwable failure) {
    assertThat(failure)
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.reason()).isEqualTo(Reason.CLOSED));
  }

  static boolean onOtherThread(Callable<Boolean> task) throws Exception {
    return get(threads.submit(task));
  }
}
