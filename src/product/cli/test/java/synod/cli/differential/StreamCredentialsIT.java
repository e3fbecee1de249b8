package synod.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.differential.Rpc.AUTHENTICATE;
import static synod.cli.differential.Rpc.AUTH_ENABLE;
import static synod.cli.differential.Rpc.GRANT;
import static synod.cli.differential.Rpc.KEEP_ALIVE;
import static synod.cli.differential.Rpc.OBSERVE;
import static synod.cli.differential.Rpc.PUT;
import static synod.cli.differential.Rpc.ROLE_ADD;
import static synod.cli.differential.Rpc.SNAPSHOT;
import static synod.cli.differential.Rpc.USER_ADD;
import static synod.cli.differential.Rpc.USER_DELETE;
import static synod.cli.differential.Rpc.USER_GRANT;
import static synod.cli.differential.Rpc.USER_REVOKE;
import static synod.cli.differential.Rpc.WATCH;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares how Synod and etcd 3.5 report authentication errors on streams. The form of an error
 * decides whether a client logs in again or gives up.
 */
@Tag("etcd")
class StreamCredentialsIT {
  @Test
  void streamsReportErrorsAsInEtcdExceptForTheListedDifferences(@TempDir Path directory)
      throws IOException {
    try (ComparedServer etcd = ComparedServer.etcd(directory);
        ComparedServer synod =
            ComparedServer.synod(System.getProperty("differential.synod"), directory)) {
      Map<String, String> ofEtcd = new Survey(etcd).run();
      Map<String, String> ofSynod = new Survey(synod).run();
      Map<String, String> differences = listedDifferences();
      differences.forEach(
          (situation, response) ->
              assertThat(ofEtcd.get(situation)).as(situation).isNotEqualTo(response));
      Map<String, String> expected = new LinkedHashMap<>(ofEtcd);
      expected.putAll(differences);
      assertThat(ofSynod).containsExactlyInAnyOrderEntriesOf(expected);
    }
  }

  /** Synod's responses in the situations of "stream-credentials" and "observe-errors". */
  private static Map<String, String> listedDifferences() {
    Map<String, String> responses = new LinkedHashMap<>();
    for (String situation : List.of("no token", "deleted user")) {
      for (Rpc rpc : List.of(WATCH, KEEP_ALIVE)) {
        responses.put(
            situation + ", open " + rpc,
            "UNAVAILABLE etcdserver: the credentials of this stream are no longer valid");
      }
    }
    Map.of(
            "no token", "user name is empty",
            "invalid token", "invalid auth token",
            "deleted user", "invalid auth token",
            "no permission", "permission denied")
        .forEach(
            (situation, error) -> {
              responses.put(situation + ", gRPC OBSERVE", "UNKNOWN etcdserver: " + error);
              responses.put(situation + ", JSON OBSERVE", "500 etcdserver: " + error);
            });
    return responses;
  }

  /** Collects the responses of one server, by the name of the situation. */
  private static final class Survey {
    private final ComparedServer server;
    private final Map<String, String> responses = new LinkedHashMap<>();
    private String rootToken = "";

    Survey(ComparedServer server) {
      this.server = server;
    }

    Map<String, String> run() {
      server.awaitReady();
      asRoot(GRANT, "ID: 1 TTL: 100000");
      asRoot(PUT, "key: 'a/1' lease: 1");
      asRoot(ROLE_ADD, "name: 'root'");
      for (String user : List.of("root", "ann")) {
        asRoot(USER_ADD, "name: '%s' password: 'secret'", user);
        asRoot(USER_GRANT, "user: '%s' role: 'root'", user);
      }
      around("no token", "", () -> asRoot(AUTH_ENABLE, ""));
      rootToken = logIn("root");
      // Both servers treat an expired token like this one, which needs no waiting.
      newStreams("invalid token", "unknown.1");
      String ann = logIn("ann");
      around("old auth revision", ann, () -> asRoot(ROLE_ADD, "name: 'other'"));
      around("no permission", ann, () -> asRoot(USER_REVOKE, "name: 'ann' role: 'root'"));
      asRoot(USER_GRANT, "user: 'ann' role: 'root'");
      around("deleted user", ann, () -> asRoot(USER_DELETE, "name: 'ann'"));
      return responses;
    }

    /** Uses streams that were opened before a change of the users, and then new streams. */
    private void around(String situation, String token, Runnable change) {
      server.token = token;
      try (ComparedServer.OpenCall watch = server.new OpenCall(WATCH);
          ComparedServer.OpenCall renewals = server.new OpenCall(KEEP_ALIVE)) {
        assertThat(ask(watch, WATCH)).isEqualTo("served");
        assertThat(ask(renewals, KEEP_ALIVE)).isEqualTo("served");
        change.run();
        responses.put(situation + ", open WATCH", ask(watch, WATCH));
        responses.put(situation + ", open KEEP_ALIVE", ask(renewals, KEEP_ALIVE));
      }
      newStreams(situation, token);
    }

    private void newStreams(String situation, String token) {
      server.token = token;
      for (Rpc rpc : List.of(WATCH, KEEP_ALIVE, SNAPSHOT, OBSERVE)) {
        try (ComparedServer.OpenCall call = server.new OpenCall(rpc)) {
          String first = ask(call, rpc);
          responses.put(situation + ", gRPC " + rpc, first);
          if (first.contains("cancel_reason")) {
            responses.put(situation + ", second " + rpc, ask(call, rpc));
          }
        }
        responses.put(situation + ", JSON " + rpc, form(server.post(rpc, request(rpc))));
      }
    }

    private String logIn(String user) {
      return asRoot(AUTHENTICATE, "name: '%s' password: 'secret'", user).path("token").asText();
    }

    private JsonNode asRoot(Rpc rpc, String format, Object... arguments) {
      server.token = rootToken;
      JsonNode response = server.call(rpc, rpc.request(format, arguments));
      assertThat(response.has("code")).as("%s: %s", rpc, response).isFalse();
      return response;
    }
  }

  private static String ask(ComparedServer.OpenCall call, Rpc rpc) {
    call.send(request(rpc).toByteArray());
    if (!rpc.method.isClientStreaming()) {
      call.halfClose();
    }
    return form(call.next());
  }

  private static Message request(Rpc rpc) {
    return rpc.request(
        switch (rpc) {
          case WATCH -> "create_request { key: 'a/1' }";
          case KEEP_ALIVE -> "ID: 1";
          case OBSERVE -> "name: 'a'";
          default -> "";
        });
  }

  /** Describes a response, regardless of how JSON nests an error (see "json-stream-errors"). */
  private static String form(JsonNode response) {
    if (response.findValue("cancel_reason") != null) {
      return List.of("watch_id", "created", "canceled", "cancel_reason").stream()
          .map(field -> field + "=" + response.findPath(field).asText())
          .toList()
          .toString();
    }
    if (response.findValue("header") != null || response.findValue("blob") != null) {
      return "served";
    }
    String status = response.path(response.has("http") ? "http" : "code").asText();
    return status + " " + response.findPath("message").asText();
  }
}
