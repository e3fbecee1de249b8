package synod.server.etcd.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.model.internal.Command;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.server.OneNode;
import synod.server.ServerFixture;
import synod.testsupport.Await;

/** Calls with one lease share a key, which no late cleanup may take from a holder. */
@Timeout(60)
class SharedKeyIT {
  private final CompletableFuture<Request> cleanup = new CompletableFuture<>();
  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  @BeforeEach
  void holdTheLockAndDelayTheFirstCleanup() {
    server.put("/v1/kv/a/holder", "");
    server.json("POST", "/v3/lease/grant", "{\"ID\":2,\"TTL\":600}");
    server.gateway.answer =
        request ->
            isCleanup(request) && cleanup.complete(request)
                ? new Outcome.Unknown("cut off")
                : server.gateway.serve(request);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock/lock", "election/campaign"})
  void aRetryKeepsTheLock(String method) throws Exception {
    enqueue(method, 1).cancel(true);
    cleanup.get();
    releaseHolder();
    assertThat(call(method).get().statusCode()).isEqualTo(200);
    applyCleanup();
    assertThat(version()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSurvivorOfTwoWaitingCallsKeepsTheLock(boolean firstSurvives) throws Exception {
    var first = enqueue("lock/lock", 1);
    var second = enqueue("lock/lock", 2);
    (firstSurvives ? second : first).cancel(true);
    cleanup.get();
    releaseHolder();
    assertThat((firstSurvives ? first : second).get().statusCode()).isEqualTo(200);
    applyCleanup();
    assertThat(version()).isPositive();
  }

  @Test
  void anAbandonedRetryLeavesTheQueue() throws Exception {
    enqueue("lock/lock", 1).cancel(true);
    cleanup.get();
    enqueue("lock/lock", 2).cancel(true);
    Await.until(() -> version() == 0);
  }

  @ParameterizedTest
  @CsvSource({"lock/lock, mutex: session is expired", "election/campaign, election: not leader"})
  void aWaiterWhoseLeaseEndsIsRefusedWhileTheLockIsHeld(String method, String error)
      throws Exception {
    var waiter = enqueue(method, 1);
    JsonNode revoked = server.json("POST", "/v3/lease/revoke", "{\"ID\":2}").json();
    server.facts.learned(true, 100, 100, revoked.at("/header/revision").asLong());

    assertThat(waiter.get().body()).contains(error);
    assertThat(server.get("/v1/kv/a/holder").status()).isEqualTo(200);
  }

  private static boolean isCleanup(Request request) {
    return request.operation() instanceof Operation.Write write
        && write.command().unwrap() instanceof Command.Transact transact
        && transact.transaction().success().get(0) instanceof Transaction.Delete;
  }

  private void releaseHolder() {
    long revision = server.delete("/v1/kv/a/holder").json().path("revision").asLong();
    server.facts.learned(true, 100, 100, revision); // Wakes the watches.
  }

  /** Applies the delayed cleanup before the next request. */
  private void applyCleanup() {
    server.gateway.answer =
        request -> {
          server.gateway.serve(cleanup.join());
          return server.gateway.serve(request);
        };
  }

  private CompletableFuture<HttpResponse<String>> enqueue(String method, long expectedVersion) {
    var call = call(method);
    Await.until(() -> version() == expectedVersion);
    return call;
  }

  private CompletableFuture<HttpResponse<String>> call(String method) {
    HttpRequest request =
        HttpRequest.newBuilder(server.uri("/v3/" + method))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString("{\"name\":\"YQ==\",\"lease\":2}"))
            .build();
    return OneNode.CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString());
  }

  /** The version of the shared key, "a/2"; 0 if it does not exist. */
  private long version() {
    JsonNode found = server.json("POST", "/v3/kv/range", "{\"key\":\"YS8y\"}").json();
    return found.at("/kvs/0/version").asLong();
  }
}
