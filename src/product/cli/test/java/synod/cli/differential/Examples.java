package synod.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.differential.Rpc.AUTH_STATUS;
import static synod.cli.differential.Rpc.CAMPAIGN;
import static synod.cli.differential.Rpc.COMPACT;
import static synod.cli.differential.Rpc.DELETE;
import static synod.cli.differential.Rpc.GRANT;
import static synod.cli.differential.Rpc.LEASES;
import static synod.cli.differential.Rpc.LOCK;
import static synod.cli.differential.Rpc.PUT;
import static synod.cli.differential.Rpc.RANGE;
import static synod.cli.differential.Rpc.REVOKE;
import static synod.cli.differential.Rpc.ROLE_ADD;
import static synod.cli.differential.Rpc.ROLE_GET;
import static synod.cli.differential.Rpc.ROLE_GRANT;
import static synod.cli.differential.Rpc.TXN;
import static synod.cli.differential.Rpc.UNLOCK;
import static synod.cli.differential.Rpc.WATCH;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Demonstrates the documented differences from etcd that the random requests avoid or that {@link
 * Tolerances} ignores. If an example no longer shows a difference, the test fails as a reminder to
 * remove the obsolete entry from the list of differences.
 */
final class Examples {
  private final ServerPair servers;
  private final List<String> listed =
      ListedDifference.all().stream().map(ListedDifference::name).toList();

  Examples(ServerPair servers) {
    this.servers = servers;
  }

  /** Runs the examples that require empty stores. Both stores are in the same state afterwards. */
  void atTheStart() {
    keys();
    leases();
    differs("lock-errors", call(LOCK, "name: 'lock' lease: 9"), "/code", "UNKNOWN", "NOT_FOUND");
    servers.call(CAMPAIGN, "name: 'lock' lease: 1");
    differs(
        "campaign-revision",
        call(CAMPAIGN, "name: 'lock' lease: 1 value: 'x'"),
        "/header/revision",
        "6",
        "7");
    differs("lock-retry", call(LOCK, "name: 'lock' lease: 1"), "/header/revision", "7", "8");
    servers.etcd.call(PUT, PUT.request("key: 'lock/1' lease: 1 ignore_value: true"));
    servers.call(UNLOCK, "key: 'lock/1'");

    differs("auth-revision", call(AUTH_STATUS, ""), "/authRevision", "1", "");
    servers.call(ROLE_ADD, "name: 'order'");
    servers.call(ROLE_GRANT, "name: 'order' perm { key: 'a' range_end: 'b' }");
    servers.call(ROLE_GRANT, "name: 'order' perm { key: 'a' }");
    String unknown = "name: 'order' perm { key: 'b' permType: 9 }";
    differs("unknown-enums", call(ROLE_GRANT, unknown), "/code", "", "INVALID_ARGUMENT");
    differs("permission-order", call(ROLE_GET, "role: 'order'"), "/perm/0/range_end", "Yg==", "");
  }

  private void keys() {
    differs("first-revisions", call(COMPACT, "revision: 0"), "/code", "", "OUT_OF_RANGE");
    List.of("a", "b", "c", "c").forEach(key -> servers.call(PUT, "key: '%s'", key));
    String invalid = "INVALID_ARGUMENT";
    differs("unknown-enums", call(TXN, "compare { key: 'a' result: 9 }"), "/code", "", invalid);
    String both =
        "failure { request_put { key: 'b' } } failure { request_delete_range { key: 'a' %s } }";
    differs("put-and-delete", call(TXN, both, "range_end: '\\0'"), "/code", "", invalid);
    differs(
        "error-order",
        call(PUT, "key: 'none' ignore_value: true lease: 9"),
        "/code",
        "NOT_FOUND",
        invalid);
    differs("watch-created", watch("key: 'a' start_revision: 3", 1), "/header/revision", "5", "2");
    servers.call(COMPACT, "revision: 5");
    String read = "success { request_range { key: 'a' revision: %d } }";
    differs("negative-revision", call(TXN, read, -1), "/code", "OUT_OF_RANGE", "");
    for (String write : List.of("", "failure { request_put { key: 'a' } } ")) {
      agrees(call(TXN, write + read, 4), "/code", "OUT_OF_RANGE");
      agrees(call(TXN, write + read, 5), "/code", "");
      agrees(
          call(TXN, write + read + read, 99, 2),
          "/message",
          "etcdserver: mvcc: required revision is a future revision");
    }
    differs("compacted-watch", watch("key: 'a' start_revision: 3", 2), "/header/revision", "", "5");
    differs(
        "compacted-revision",
        watch("key: 'c' start_revision: 5 prev_kv: true", 2),
        "/events/0/prev_kv/version",
        "",
        "1");
  }

  private void leases() {
    differs("lease-ids", call(GRANT, "ID: -1 TTL: 100"), "/code", "", "INVALID_ARGUMENT");
    servers.etcd.call(REVOKE, REVOKE.request("ID: -1"));
    servers.call(GRANT, "ID: 1 TTL: %d", 2 * RandomRequests.TTL);
    servers.call(GRANT, "ID: 2 TTL: %d", RandomRequests.TTL);
    differs("lease-order", call(LEASES, ""), "/leases/0/ID", "2", "1");
    for (int ttl : List.of(-1, 0, 1)) {
      differs("lease-minimum", call(GRANT, "ID: 9 TTL: %d", ttl), "/TTL", "2", "1");
      // The lease may have expired already, so the responses are not compared.
      List.of(servers.etcd, servers.synod).forEach(call(REVOKE, "ID: 9")::apply);
    }
  }

  /**
   * Runs the examples that require 10 MB of values under the prefix "large/". The two stores differ
   * afterwards.
   */
  void atTheEnd() {
    String large = "key: 'large/' range_end: 'large0'";
    agrees(server -> server.post(RANGE, RANGE.request(large)), "/code", "");
    long deleted = ServerPair.revision(servers.call(DELETE, large));
    agrees(
        watch(large + " prev_kv: true start_revision: " + deleted, 2),
        "/events/19/prev_kv/version",
        "1");
    servers.call(TXN, puts(List.of("many/1", "many/2", "many/3")));
    servers.call(TXN, puts(List.of("many/1", "many/2")));
    differs(
        "sort-without-order",
        call(RANGE, "key: 'many/' range_end: 'many0' sort_target: VERSION limit: 1"),
        "/kvs/0/version",
        "2",
        "1");
    for (int first = 0; first <= 10_000; first += 128) {
      servers.call(
          TXN, puts(IntStream.range(first, first + 128).mapToObj(i -> "many/" + i).toList()));
    }
    agrees(call(DELETE, "key: 'many/' range_end: 'many0'"), "/code", "");
  }

  /** Checks that both servers return the expected value in one field of the response. */
  private void agrees(Function<ComparedServer, JsonNode> request, String field, String value) {
    for (ComparedServer server : List.of(servers.etcd, servers.synod)) {
      assertThat(request.apply(server).at(field).asText()).as(field).isEqualTo(value);
    }
  }

  private static String puts(List<String> keys) {
    return keys.stream()
        .map("success { request_put { key: '%s' } }"::formatted)
        .collect(Collectors.joining());
  }

  private static Function<ComparedServer, JsonNode> call(
      Rpc rpc, String format, Object... arguments) {
    return server -> server.call(rpc, rpc.request(format, arguments));
  }

  /**
   * @param number which response to return, counted from 1
   */
  private static Function<ComparedServer, JsonNode> watch(String create, int number) {
    return server -> {
      try (ComparedServer.OpenCall call = server.new OpenCall(WATCH)) {
        call.send(WATCH.request("create_request { %s }", create).toByteArray());
        for (int skipped = 1; skipped < number; skipped++) {
          call.next();
        }
        return call.next();
      }
    };
  }

  /** Checks one field of each server's response; an empty string means that the field is absent. */
  private void differs(
      String name,
      Function<ComparedServer, JsonNode> request,
      String field,
      String ofEtcd,
      String ofSynod) {
    assertThat(listed).as("the entries of %s", ListedDifference.FILE).contains(name);
    List<String> observed =
        Stream.of(servers.etcd, servers.synod)
            .map(server -> request.apply(server).at(field).asText())
            .toList();
    if (!observed.equals(List.of(ofEtcd, ofSynod))) {
      servers.fail(
          "The example of \"%s\" expects %s to be %s at etcd and Synod, but it is %s"
              .formatted(name, field, List.of(ofEtcd, ofSynod), observed));
    }
  }
}
