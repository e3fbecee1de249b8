package synod.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Sends each request to both servers and collects the differences between their responses. */
final class ServerPair {
  private static final int MAX_FAILURES = Integer.getInteger("differential.failures", 10);

  final ComparedServer etcd;
  final ComparedServer synod;
  private final long seed;
  private final List<String> failures = new ArrayList<>();
  private int compared;

  /** The revision in the most recent response from etcd. */
  long revision = 1;

  long compacted;

  ServerPair(ComparedServer etcd, ComparedServer synod, long seed) {
    this.etcd = etcd;
    this.synod = synod;
    this.seed = seed;
  }

  /** Sends a gRPC request to both servers, compares the responses and returns etcd's response. */
  ObjectNode call(Rpc rpc, String format, Object... arguments) {
    return send(rpc, rpc.request(format, arguments), false);
  }

  /** Sends a request to both servers, compares the responses and returns etcd's response. */
  ObjectNode send(Rpc rpc, Message request, boolean asJson) {
    Function<ComparedServer, ObjectNode> send =
        server -> asJson ? server.post(rpc, request) : server.call(rpc, request);
    String text = rpc + (asJson ? " as JSON " : " ") + text(request);
    ObjectNode actual = send.apply(synod);
    if (Tolerances.isStricter(rpc, Rpc.json(request), actual)) {
      return actual;
    }
    ObjectNode expected = send.apply(etcd);
    Tolerances.adjust(rpc, expected, actual);
    compare(text, expected, actual);
    if (expected.path("header").has("revision")) {
      revision = revision(expected);
      compacted = rpc == Rpc.COMPACT ? Rpc.json(request).path("revision").asLong() : compacted;
    }
    if (revision(expected) != revision(actual)) {
      requireSameRevision();
    }
    return expected;
  }

  static long revision(JsonNode response) {
    return response.path("header").path("revision").asLong();
  }

  /**
   * Fails if the stores' revisions have diverged, because further comparisons would be meaningless.
   */
  private void requireSameRevision() {
    Message read = Rpc.RANGE.request("key: 'a' count_only: true");
    if (revision(etcd.call(Rpc.RANGE, read)) != revision(synod.call(Rpc.RANGE, read))) {
      assertNoDifferences();
    }
  }

  void compare(String request, JsonNode expected, JsonNode actual) {
    compared++;
    String field = difference("", Tolerances.masked(expected), Tolerances.masked(actual));
    if (field != null) {
      fail(
          "Comparison %d differs in %s%n  request: %s%n  etcd:    %s%n  Synod:   %s"
              .formatted(compared, field, brief(request), brief(expected), brief(actual)));
    }
  }

  /**
   * Records a failure. The test continues for a while, so that related differences are also
   * reported.
   */
  void fail(String message) {
    failures.add(message);
    if (failures.size() >= MAX_FAILURES) {
      assertNoDifferences();
    }
  }

  /** Describes the first field that differs; returns null if there is none. */
  private static String difference(String path, JsonNode expected, JsonNode actual) {
    if (expected.equals(actual)) {
      return null;
    }
    Set<String> names = new TreeSet<>();
    if (expected.isObject() && actual.isObject()) {
      expected.fieldNames().forEachRemaining(names::add);
      actual.fieldNames().forEachRemaining(names::add);
    }
    for (String name : names) {
      if (!expected.path(name).equals(actual.path(name))) {
        return difference(path + "/" + name, expected.path(name), actual.path(name));
      }
    }
    for (int i = 0; expected.isArray() && i < Math.max(expected.size(), actual.size()); i++) {
      if (!expected.path(i).equals(actual.path(i))) {
        return difference(path + "/" + i, expected.path(i), actual.path(i));
      }
    }
    return "%s: etcd has [%s], Synod has [%s]".formatted(path, brief(expected), brief(actual));
  }

  static String text(Message request) {
    return TextFormat.printer().emittingSingleLine(true).printToString(request);
  }

  /** Abbreviates long keys and values, and then the whole text. */
  private static String brief(Object value) {
    String text = value.toString().replaceAll("([A-Za-z0-9]{12})[A-Za-z0-9]{60,}+", "$1...");
    return text.length() > 3_000 ? text.substring(0, 3_000) + " (abbreviated)" : text;
  }

  int compared() {
    return compared;
  }

  void assertNoDifferences() {
    List<String> report = new ArrayList<>(failures);
    for (ComparedServer server : List.of(etcd, synod)) {
      if (!server.isAlive()) {
        report.add(server.state());
      }
    }
    assertThat(report)
        .withFailMessage("With -Ddifferential.seed=%d:%n%s", seed, String.join("\n", report))
        .isEmpty();
  }
}
