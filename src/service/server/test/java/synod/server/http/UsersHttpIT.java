package synod.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.access.serving.SharedResources;
import synod.access.users.Requirement;
import synod.access.users.UserTokens;
import synod.admin.http.Metrics;
import synod.api.http.io.Json;
import synod.model.KeyRange;
import synod.model.Reason;
import synod.model.internal.AccessControl;
import synod.model.internal.AccessControl.Grant;
import synod.model.internal.AccessControl.Role;
import synod.model.internal.AccessControl.User;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.NodeControls;
import synod.node.state.NodeHealth;
import synod.node.state.PeerAuthState;
import synod.server.ClientServer;
import synod.server.ServerFixture;

/** Tests permission checks on a node that does not yet know the current users and roles. */
class UsersHttpIT {
  private static final Principal ANN = new Principal("ann", 1);

  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  private static AccessControl access() {
    TreeMap<String, User> users = new TreeMap<>();
    users.put("root", new User("", 1, new TreeSet<>(List.of("root"))));
    users.put("ann", new User("", 1, new TreeSet<>()));
    return new AccessControl(1, true, new byte[] {1}, users, new TreeMap<>());
  }

  private void enableUsers() {
    NodeControls.access(server.facts, access());
  }

  @Test
  void anAnonymousSnapshotRequestIsRefusedIfUsersAreEnabledMeanwhile() {
    assertThat(server.get("/v1/snapshot").status()).isEqualTo(200);
    server.gateway.answer =
        request -> {
          enableUsers();
          return server.gateway.serve(request);
        };
    assertThat(server.get("/v1/snapshot").status()).isEqualTo(401);
  }

  /** The learner publishes a view before it publishes the users in that view. */
  @Test
  void aSnapshotIsAuthorizedByTheUsersThatItContains() {
    Operation enable = new Operation.Write(new Command.SetAccess(access()));
    server
        .binding
        .resources()
        .nodeApi()
        .requests()
        .submitAsNode(enable, null, Duration.ofSeconds(20))
        .toCompletableFuture()
        .join();

    assertThat(server.monitor.access().control().isEnabled()).isFalse();
    assertThat(server.get("/v1/snapshot?consistency=stale").status()).isEqualTo(401);
  }

  private UserTokens tokensAt(long millis) {
    return new UserTokens(
        Duration.ofMinutes(5), () -> millis, () -> server.monitor.summary().clusterId());
  }

  private String[] tokenOf(String user) {
    String token = tokensAt(System.currentTimeMillis()).issue(new Principal(user, 1), access());
    return new String[] {"Authorization", "Bearer " + token};
  }

  /** The requirements of all routes, by method and path. */
  private Map<String, Requirement> routes() {
    SharedResources shared = server.binding.resources();
    Map<String, Requirement> routes =
        ClientServer.routes(shared, new Metrics(), null, null).requirements();
    routes.put("GET /v1/kv/*", Requirement.READ_KEYS);
    routes.put("PUT /v1/kv/*", Requirement.WRITE_KEYS);
    return routes;
  }

  private int status(String route, String... headers) {
    String[] words = route.replace("*", "1").split(" ");
    return server.send(words[0], words[1], "", headers).status();
  }

  /** Any route that is not listed here requires root. */
  @Test
  @Timeout(60)
  void everyRouteIsRefusedUnlessItIsListedForTheCaller() {
    enableUsers();
    assertThat(routes()).hasSizeGreaterThan(40);
    for (String route : routes().keySet()) {
      if (route.endsWith(" /v1/health")) {
        assertThat(status(route))
            .as("public, but this fixture has no members to poll")
            .isEqualTo(503);
        continue;
      }
      if (route.matches("(GET|HEAD) /(|page/.|health/.*|metrics|openapi.json)")) {
        assertThat(status(route)).as(route).isIn(200, 404);
        continue;
      }
      assertThat(status(route)).as(route).isEqualTo(401);
      assertThat(status(route, "Authorization", "Bearer made-up")).as(route).isEqualTo(401);
      if (!route.matches(
          ".* /v1/(kv.*|txn|batch|token.*|watch|leases.*|sessions/.*)|POST /v1/sessions|(GET|HEAD) /v1/(members|locks|caller)")) {
        assertThat(status(route, tokenOf("ann"))).as(route).isEqualTo(403);
      }
    }
    assertThat(status("GET /v1/status", tokenOf("root"))).isEqualTo(200);
  }

  @Test
  void aRenewedTokenLastsAWholeTtlOnEveryNodeAndEndsWithThePassword() throws Exception {
    assertThat(status("POST /v1/token/renew")).as("an anonymous caller").isEqualTo(409);
    enableUsers();
    long now = System.currentTimeMillis();
    String old = tokensAt(now - Duration.ofMinutes(4).toMillis()).issue(ANN, access());

    ServerFixture.Answer answer =
        server.send("POST", "/v1/token/renew", "", "Authorization", "Bearer " + old);

    assertThat(answer.header("Cache-Control")).isEqualTo("no-store");
    JsonNode renewed = Json.mapper().readTree(answer.text());
    assertThat(renewed.path("ttlMillis").asLong()).isEqualTo(Duration.ofMinutes(5).toMillis());
    String token = renewed.path("token").asText();
    UserTokens otherNode = tokensAt(now + Duration.ofMinutes(4).toMillis());
    assertThat(otherNode.of(old, access())).isEqualTo(Principal.NOBODY);
    assertThat(otherNode.of(token, access())).isEqualTo(ANN);

    TreeMap<String, User> users = new TreeMap<>(access().users());
    users.put("ann", new User("", 2, new TreeSet<>()));
    NodeControls.access(
        server.facts, new AccessControl(2, true, new byte[] {1}, users, new TreeMap<>()));
    assertThat(status("POST /v1/token/renew", "Authorization", "Bearer " + token)).isEqualTo(401);
  }

  @Test
  void anExpiredTokenIsNotRenewed() {
    enableUsers();
    long issued = System.currentTimeMillis() - Duration.ofMinutes(6).toMillis();
    String token = tokensAt(issued).issue(ANN, access());

    assertThat(status("POST /v1/token/renew", "Authorization", "Bearer " + token)).isEqualTo(401);
  }

  @Test
  void usageNeedsPermissionToReadTheWholePrefix() {
    Grant grant = new Grant(KeyRange.withPrefix("app/".getBytes(UTF_8)), true, false);
    TreeMap<String, User> users = new TreeMap<>(access().users());
    users.put("ann", new User("", 1, new TreeSet<>(List.of("app"))));
    TreeMap<String, Role> roles = new TreeMap<>(Map.of("app", new Role(List.of(grant))));
    NodeControls.access(server.facts, new AccessControl(1, true, new byte[] {1}, users, roles));

    assertThat(status("GET /v1/usage?prefix=app/", tokenOf("ann"))).isEqualTo(200);
    assertThat(status("GET /v1/usage?prefix=app", tokenOf("ann"))).isEqualTo(403);
    assertThat(status("GET /v1/usage?consistency=stale", tokenOf("ann"))).isEqualTo(403);
    assertThat(status("GET /v1/usage", tokenOf("root"))).isEqualTo(200);
  }

  @Test
  @Timeout(60)
  void aNodeThatDoesNotKnowWhetherUsersAreEnabledServesOnlyProbes() {
    server.facts.confirmByRead(false);
    routes()
        .forEach(
            (route, needed) -> {
              if (needed == Requirement.BOOTSTRAP) {
                // A node without a cluster must admit it. The fixture has no actor that answers.
                assertThat(status(route)).as(route).isEqualTo(504);
              } else if (needed.level() != Requirement.Level.ANYONE && !needed.isCheckedByStore()) {
                assertThat(status(route)).as(route).isEqualTo(503);
              }
            });
    server.gateway.answer =
        request ->
            request.operation() instanceof Operation.LinearizableRead
                ? new Outcome.Refused(Reason.UNAVAILABLE, "no quorum")
                : server.gateway.serve(request);
    assertThat(server.get("/v1/kv/a?consistency=stale").problem()).isEqualTo("unavailable");
    assertThat(status("GET /health/live")).isEqualTo(200);

    // A linearizable read shows that the replica is up to date.
    server.gateway.answer = server.gateway::serve;
    assertThat(status("GET /v1/kv/a")).isEqualTo(404);
    assertThat(status("GET /v1/status")).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(60)
  void aNodeThatHasMissedAChangeOfTheUsersServesOnlyProbes(boolean hasUsers) {
    if (hasUsers) {
      enableUsers();
    }
    server
        .facts
        .membership
        .users()
        .publish(new PeerAuthState(new NodeHealth.Users(2, true), false, 0, true));

    routes()
        .forEach(
            (route, needed) -> {
              if (needed.level() != Requirement.Level.ANYONE) {
                assertThat(status(route)).as(route).isEqualTo(503);
                assertThat(status(route, tokenOf("root"))).as(route).isEqualTo(503);
              }
            });
    assertThat(server.get("/v1/status").text()).contains("missed a change", "tokens-file");
    assertThat(status("GET /health/live")).isEqualTo(200);
    assertThat(server.get("/metrics").text()).contains("\nsynod_auth_users_outdated 1.0\n");

    AccessControl old = access();
    NodeControls.access(
        server.facts, new AccessControl(2, true, old.tokenKey(), old.users(), old.roles()));
    assertThat(status("GET /v1/status", tokenOf("root"))).isEqualTo(200);
  }

  @Test
  @Timeout(60)
  void aNodeWithoutAQuorumServesOnlyProbesIfUsersAreEnabled() {
    NodeControls.hearsQuorum(server.facts, false);
    assertThat(status("GET /v1/kv/a?consistency=stale")).isEqualTo(404);
    enableUsers();
    NodeControls.hearsQuorum(server.facts, false);

    routes()
        .forEach(
            (route, needed) -> {
              if (needed.level() != Requirement.Level.ANYONE) {
                assertThat(status(route, tokenOf("root"))).as(route).isEqualTo(503);
              }
            });
    assertThat(server.get("/v1/status").text()).contains("without a quorum", "tokens-file");
    assertThat(status("GET /health/live")).isEqualTo(200);

    NodeControls.hearsQuorum(server.facts, true);
    assertThat(status("GET /v1/status", tokenOf("root"))).isEqualTo(200);
  }

  @Test
  void aChangeOfMembersIsAuthorizedAgainstTheCurrentUsers() {
    String change = "{\"members\":[]}";
    String[] headers = {"Content-Type", "application/json", "If-Match", "\"0\""};
    server.gateway.answer = request -> new Outcome.Refused(Reason.UNAVAILABLE, "no quorum");
    assertThat(server.send("PUT", "/v1/members", change, headers).text()).contains("no quorum");

    server.gateway.answer =
        request -> {
          enableUsers();
          return server.gateway.serve(request);
        };
    assertThat(server.send("PUT", "/v1/members", change, headers).status()).isEqualTo(401);
  }

  /** A second authorization would use the name of the node. */
  @Test
  void aClientsWriteIsNeverSentInTheNodesName() throws Exception {
    CompletableFuture<Operation> sent = new CompletableFuture<>();
    server.gateway.answer =
        request -> {
          sent.complete(request.operation());
          return server.gateway.serve(request);
        };
    enableUsers();
    var user = access().users().entrySet().iterator().next();
    Principal client = new Principal(user.getKey(), user.getValue().credentialRevision());
    Operation write = new Operation.Write(new Command.KeepAlive());
    server.nodeApi.requests().submit(client, write, null, Duration.ofSeconds(5));
    assertThat(sent.get(10, TimeUnit.SECONDS))
        .isEqualTo(
            new Operation.Write(new Command.Authorized(client, false, new Command.KeepAlive())));
  }
}
