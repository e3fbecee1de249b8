package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Lease;
import synod.client.SynodClient;
import synod.model.internal.Query;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Request;
import synod.server.OneNode;
import synod.testsupport.Await;

/** Checks that the metrics follow what clients do through each interface. */
@Timeout(60)
class MetricsIT {
  private static final String OPERATIONS = "synod_operations_seconds_count";
  private static final String WATCHES = "etcd_debugging_mvcc_watcher_total";

  private static OneNode node;
  private static URI etcd;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new OneNode(directory);
    etcd = node.uri("");
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  private static double metric(String series) {
    List<String> lines =
        node.send("GET", "/metrics", "")
            .body()
            .lines()
            .filter(line -> line.startsWith(series + " "))
            .toList();
    assertThat(lines).as(series).hasSize(1);
    return Double.parseDouble(lines.get(0).substring(series.length()));
  }

  private static String handled(String service, String method, String type, String code) {
    return "grpc_server_handled_total{grpc_code=\"%s\",grpc_method=\"%s\",grpc_service=\"etcdserverpb.%s\",grpc_type=\"%s\"}"
        .formatted(code, method, service, type);
  }

  private static HttpResponse<InputStream> post(URI uri, byte[] body) throws Exception {
    return OneNode.CLIENT.send(
        HttpRequest.newBuilder(uri).POST(BodyPublishers.ofByteArray(body)).build(),
        BodyHandlers.ofInputStream());
  }

  private static HttpResponse<InputStream> call(String path, String json) throws Exception {
    return post(etcd.resolve("/v3/" + path), json.getBytes(StandardCharsets.UTF_8));
  }

  private static int length(HttpResponse<InputStream> response) throws IOException {
    return response.body().readAllBytes().length;
  }

  @Test
  void callsAreCountedByStatusWithTheirSizes() throws Exception {
    double operations = metric(OPERATIONS);
    double received = metric("etcd_network_client_grpc_received_bytes_total");
    double sent = metric("etcd_network_client_grpc_sent_bytes_total");
    String put = "{\"key\":\"YQ==\"}";

    int answered = length(call("kv/put", put)) + length(call("kv/put", put));
    length(call("kv/put", "{}"));
    length(call("maintenance/status", "{}"));

    assertThat(metric(handled("KV", "Put", "unary", "OK"))).isEqualTo(2);
    assertThat(metric(handled("KV", "Put", "unary", "InvalidArgument"))).isEqualTo(1);
    assertThat(metric(handled("KV", "Put", "unary", "Unavailable"))).isZero();
    assertThat(metric(OPERATIONS)).as("the status is no operation").isEqualTo(operations + 3);
    assertThat(metric("etcd_network_client_grpc_received_bytes_total"))
        .isEqualTo(received + 2 * put.length() + 4);
    assertThat(metric("etcd_network_client_grpc_sent_bytes_total")).isGreaterThan(sent + answered);
  }

  @Test
  void eachOperationOfABatchIsCounted() throws Exception {
    double before = metric(OPERATIONS);
    Operation one = new Operation.LinearizableRead(new Query.Get(new byte[] {1}));
    Operation deferred = new Operation.LinearizableRead(new Query.ListLeases(0, 1));
    List<Request> batch =
        List.of(
            new Request(1, one, null, 5000),
            new Request(2, one, null, 5000),
            new Request(3, deferred, null, 5000));

    length(post(node.uri("/v1/batch"), ClientCodec.encodeRequests(batch)));

    assertThat(metric(OPERATIONS)).isEqualTo(before + 3);
  }

  @Test
  void theJvmIsReportedWithoutASearchForDeadlocks() {
    assertThat(metric("jvm_memory_used_bytes{area=\"heap\"}")).isPositive();
    assertThat(metric("jvm_threads_current")).isPositive();
    assertThat(node.send("GET", "/metrics", "").body())
        .contains("jvm_gc_collection_seconds_sum")
        .doesNotContain("deadlocked");
  }

  @Test
  void watchesAreCountedWhileTheyAreOpen() throws Exception {
    InputStream json = call("watch", "{\"create_request\":{\"key\":\"YQ==\"}}").body();
    Await.until(() -> metric(WATCHES) == 1);

    json.close();

    Await.until(() -> metric(WATCHES) == 0);
    assertThat(metric(handled("Watch", "Watch", "bidi_stream", "Canceled"))).isEqualTo(1);
  }

  @Test
  void keysAndLeasesAreCountedUntilTheyAreDeleted() {
    double keys = metric("etcd_debugging_mvcc_keys_total");
    double commits = metric("etcd_disk_backend_commit_duration_seconds_count");
    try (SynodClient client = node.connectClient()) {
      Lease lease = client.grantLease(Duration.ofHours(1)).block();
      node.send("PUT", "/v1/kv/leased?lease=" + lease.name(), "1");
      node.send("PUT", "/v1/kv/leased?lease=" + lease.name(), "2");
      assertThat(metric("etcd_debugging_mvcc_keys_total")).isEqualTo(keys + 1);
      assertThat(metric("synod_leases")).isEqualTo(1);

      lease.revoke().block();
    }

    assertThat(metric("etcd_debugging_mvcc_keys_total")).isEqualTo(keys);
    assertThat(metric("synod_leases")).isZero();
    assertThat(metric("etcd_disk_backend_commit_duration_seconds_count"))
        .isGreaterThanOrEqualTo(commits + 3);
  }

  @Test
  void theStatusAgreesWithTheMetrics() {
    Await.until(() -> metric("synod_disk_free_bytes") > 0);
    JsonNode status = OneNode.json(node.send("POST", "/v3/maintenance/status", "{}"));
    String id = Long.toHexString(status.at("/header/member_id").asLong());

    assertThat(status.path("dbSizeQuota").asLong()).isGreaterThan(status.path("dbSize").asLong());
    assertThat(metric("etcd_server_id{server_id=\"" + id + "\"}")).isEqualTo(1);
  }

  @Test
  void aNodeWithoutAQuotaDoesNotLookFull() {
    Await.until(() -> metric("synod_disk_free_bytes") > 0);
    assertThat(metric("etcd_server_quota_backend_bytes"))
        .isGreaterThan(2 * metric("etcd_mvcc_db_total_size_in_bytes"));
    assertThat(metric("etcd_server_has_leader")).isEqualTo(1);
    assertThat(metric("etcd_server_leader_changes_seen_total")).isPositive();
  }
}
