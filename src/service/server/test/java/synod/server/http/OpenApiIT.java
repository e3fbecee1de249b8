package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.access.serving.SharedResources;
import synod.access.users.Requirement;
import synod.admin.http.Metrics;
import synod.api.http.io.Json;
import synod.client.SynodClient;
import synod.server.ClientServer;
import synod.server.OneNode;

/** Checks the served OpenAPI description against the routing table and a real node's responses. */
class OpenApiIT {
  private static OneNode node;
  private static JsonNode api;

  /** The described operations, by method and path, with {@code *} for a path parameter. */
  private static final Map<String, JsonNode> OPERATIONS = new TreeMap<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new OneNode(directory);
    api = Json.mapper().readTree(node.send("GET", "/openapi.json", "").body());
    for (Map.Entry<String, JsonNode> path : api.get("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        String route = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
        OPERATIONS.put(route.replaceAll("\\{\\w+}", "*"), method.getValue());
      }
    }
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  private static JsonNode resolved(JsonNode item) {
    return item.has("$ref") ? api.at(item.get("$ref").asText().substring(1)) : item;
  }

  @Test
  void everyRouteIsDescribedAndNoOther() {
    SharedResources shared = node.resources();
    Map<String, Requirement> routes =
        ClientServer.routes(shared, new Metrics(), null, null).requirements();
    String ofKeys = node.send("PATCH", "/v1/kv/a", "").headers().firstValue("Allow").orElseThrow();
    for (String method : ofKeys.split(", ")) {
      routes.put(method + " /v1/kv/*", Requirement.READ_KEYS);
    }
    routes.keySet().removeIf(route -> route.matches("HEAD .*|GET /(page/.*)?"));

    assertThat(OPERATIONS.keySet()).containsExactlyInAnyOrderElementsOf(routes.keySet());
    routes.forEach(
        (route, needed) ->
            assertThat(OPERATIONS.get(route).has("security"))
                .as("%s needs no token", route)
                .isEqualTo(needed == Requirement.NONE));
  }

  @Test
  void everyQueryParameterIsDescribedAndNoOther() {
    OPERATIONS.forEach(
        (route, operation) -> {
          Set<String> described = new TreeSet<>();
          for (JsonNode parameter : operation.path("parameters")) {
            if (resolved(parameter).get("in").asText().equals("query")) {
              described.add(resolved(parameter).get("name").asText());
            }
          }
          String[] words = route.replace("*", "1").split(" ");
          assertThat(node.send(words[0], words[1] + "?unknown=1", "").body())
              .as(route)
              .contains(described.isEmpty() ? "there are none here" : "are " + described);
        });
  }

  @Test
  void everyReferenceResolves() {
    assertThat(api.findParents("$ref"))
        .isNotEmpty()
        .noneMatch(reference -> resolved(reference).isMissingNode());
  }

  @Test
  void responsesMatchTheirSchemas() throws IOException {
    try (SynodClient client = node.connectClient()) {
      String lease = "?lease=" + client.grantLease(Duration.ofHours(1)).block().name();
      check("PUT /v1/kv/*", lease, "first");
      check("PUT /v1/kv/*", lease + "&prev=true", "second");
      check("GET /v1/kv", "", "");
      check("GET /v1/usage", "", "");
      client.semaphore("exports", 2).acquireAsync().block();
      check("GET /v1/locks", "", "");
    }
    check("GET /v1/kv", "?count=true", "");
    check("DELETE /v1/kv", "?prefix=", "");
    check("POST /v1/sessions", "", "");
    check("POST /v1/leader", "?node=n1", "");
    check("POST /v1/finalize", "", "");
    for (String read : "sessions members log-level chaos digest caller".split(" ")) {
      check("GET /v1/" + read, "", "");
    }
  }

  private static void check(String route, String query, String body) throws IOException {
    String[] words = route.replace("*", "1").split(" ");
    HttpResponse<String> response =
        node.send(words[0], words[1] + query, body, "Content-Type", "application/json");
    assertThat(response.statusCode()).as("%s: %s", route, response.body()).isBetween(200, 201);
    String schema = "/responses/" + response.statusCode() + "/content/application~1json/schema";
    check(route, OPERATIONS.get(route).at(schema), Json.mapper().readTree(response.body()));
  }

  /** Checks that the schema describes the value and all of its fields, with the right types. */
  private static void check(String where, JsonNode declared, JsonNode value) {
    JsonNode schema = resolved(declared);
    if (value.isNull()) {
      assertThat(schema.path("nullable").asBoolean()).as("%s is nullable", where).isTrue();
    } else if (schema.has("allOf")) {
      check(where, schema.get("allOf").get(0), value);
    } else {
      String type =
          value.isIntegralNumber()
              ? "integer"
              : value.getNodeType().name().toLowerCase(Locale.ROOT);
      assertThat(schema.path("type").asText()).as("the type of %s", where).isEqualTo(type);
      if (value.isArray()) {
        value.forEach(item -> check(where + "[]", schema.path("items"), item));
      }
      for (Map.Entry<String, JsonNode> field : value.properties()) {
        JsonNode known = schema.path("properties").path(field.getKey());
        check(
            where + " " + field.getKey(),
            known.isMissingNode() ? schema.path("additionalProperties") : known,
            field.getValue());
      }
    }
  }
}
