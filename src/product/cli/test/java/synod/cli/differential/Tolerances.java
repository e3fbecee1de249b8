package synod.cli.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import synod.model.KeyRange;

/**
 * The differences from etcd that are ignored when responses to random requests are compared. The
 * quoted names refer to entries in src/service/server/test/etcd/differences.txt; see also {@link
 * Examples}.
 */
final class Tolerances {
  private Tolerances() {}

  /** Returns a copy of a response without the values that depend on the server or on the time. */
  static JsonNode masked(JsonNode response) {
    JsonNode copy = response.deepCopy();
    for (String field : List.of("cluster_id", "member_id", "raft_term", "token")) {
      copy.findParents(field).forEach(parent -> ((ObjectNode) parent).put(field, "present"));
    }
    if (copy.path("message").asText().matches("grpc: .*(unmarshalling|malformed).*")) {
      ((ObjectNode) copy).remove("message"); // Known difference "malformed".
    }
    if (copy.has("authRevision")) {
      ((ObjectNode) copy).remove("authRevision"); // Known difference "auth-revision".
    }
    if (copy.has("grantedTTL") && copy.path("TTL").asLong() > 0) {
      long left = copy.path("grantedTTL").asLong() - copy.path("TTL").asLong();
      ((ObjectNode) copy).put("TTL", left >= 0 && left < RandomRequests.TTL / 2);
    }
    for (String field : List.of("leases", "keys")) {
      if (copy.get(field) instanceof ArrayNode array) {
        // Known difference "lease-order".
        Set<String> sorted = new TreeSet<>();
        array.forEach(element -> sorted.add(element.toString()));
        ((ObjectNode) copy).put(field, array.size() + " " + sorted);
      }
    }
    return copy;
  }

  /**
   * Whether Synod rejected a request because of a documented difference from etcd. Such a request
   * is not sent to etcd, which would execute it.
   */
  static boolean isStricter(Rpc rpc, JsonNode request, JsonNode response) {
    String message = response.path("message").asText();
    if (message.matches("etcdserver: (invalid sort option|unknown .* of a .*)")) {
      // Known difference "unknown-enums". Only unknown enum values appear as numbers in JSON. Some
      // of these values crash etcd.
      return Stream.of("sort_order", "sort_target", "result", "target", "permType")
          .anyMatch(field -> request.findValues(field).stream().anyMatch(JsonNode::isInt));
    }
    if (message.contains("lease")) {
      // Known difference "lease-ids".
      return request.findValues(rpc == Rpc.GRANT ? "ID" : "lease").stream()
          .anyMatch(id -> id.asLong() < 0);
    }
    return message.contains("duplicate key") && hasOverlapThatEtcdMisses(request);
  }

  /** Known difference "put-and-delete". */
  private static boolean hasOverlapThatEtcdMisses(JsonNode transaction) {
    boolean isNested = transaction.findValue("request_txn") != null;
    for (JsonNode delete : transaction.findValues("request_delete_range")) {
      KeyRange range = range(delete);
      if ((isNested || range.isOpen())
          && transaction.findValues("request_put").stream()
              .anyMatch(put -> range.contains(bytes(put, "key")))) {
        return true;
      }
    }
    return false;
  }

  /** Known difference "empty-ranges". */
  static boolean hasEmptyRange(JsonNode request) {
    return request.findParents("range_end").stream().anyMatch(message -> range(message).isEmpty());
  }

  private static KeyRange range(JsonNode message) {
    return new KeyRange(bytes(message, "key"), bytes(message, "range_end"));
  }

  private static byte[] bytes(JsonNode message, String field) {
    return Base64.getDecoder().decode(message.path(field).asText());
  }

  /** Removes the documented differences between etcd and Synod from a pair of responses. */
  static void adjust(Rpc rpc, ObjectNode expected, ObjectNode actual) {
    // Known difference "json-stream-errors".
    if (rpc.method.isServerStreaming() && expected.get("error") instanceof ObjectNode nested) {
      expected.set("code", nested.get(nested.has("code") ? "code" : "grpc_code"));
      expected.set("message", nested.get("message"));
    }
    // Known difference "json-errors".
    expected.remove("error");
    actual.remove("error");
    if (actual.path("http").asInt() == 412 && expected.path("http").asInt() == 400) {
      actual.put("http", 400);
    }
    // Known difference "error-order".
    String errors = expected.path("message").asText() + " / " + actual.path("message").asText();
    if (rpc == Rpc.PUT && errors.matches(".*lease not found / .*key not found")
        || rpc == Rpc.RANGE && errors.matches(".*(denied|name is empty) / .*compacted")) {
      actual.setAll(expected);
    }
    // Known difference "campaign-revision".
    if (rpc == Rpc.CAMPAIGN && ServerPair.revision(actual) == ServerPair.revision(expected) + 1) {
      expected.withObject("/header").set("revision", actual.at("/header/revision"));
    }
    // Known difference "lock-errors".
    boolean isLock = !rpc.method.getFullName().startsWith("etcdserverpb");
    if (isLock && List.of("2", "UNKNOWN").contains(expected.path("code").asText())) {
      expected.remove(List.of("code", "http"));
      actual.remove(List.of("code", "http"));
    }
  }
}
