package synod.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.gateway.Operation;
import synod.kv.AccessControl;
import synod.kv.AccessControl.User;
import synod.kv.Command;
import synod.kv.Principal;
import synod.node.ClientGateway;
import synod.node.LocalGateway;
import synod.node.NodeControls;
import synod.node.NodeStatus;
import synod.node.RoleMessage;
import synod.paxos.Snapshot;

/** What users and roles decide at a node that learns late of them. */
class UsersHttpTest {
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
    NodeControls.access(server.status, access());
  }

  @Test
  void aSnapshotWithUsersIsNotForStrangersWhoAskedBefore() {
    server.snapshotAnswer =
        new RoleMessage.SnapshotReply(new Snapshot(17, "ab".repeat(32), 1), null);
    server.snapshot = (offset, length) -> Optional.of(new byte[1]);
    assertThat(server.get("/v1/snapshot").status()).isEqualTo(200);
    server.gateway.answer =
        request -> {
          enableUsers();
          return server.gateway.serve(request);
        };
    assertThat(server.get("/v1/snapshot").status()).isEqualTo(401);
  }

  /** Else whoever adds a key to a new lease takes it from its owner. */
  @Test
  void everyUserRenewsALeaseWhateverKeysItHas() {
    server.send("POST", "/v1/leases?ttl=90s&id=7f", "");
    assertThat(server.put("/v1/kv/others?lease=7f", "1").status()).isEqualTo(201);
    enableUsers();
    String ann =
        new UserTokens(
                Duration.ofMinutes(5),
                System::currentTimeMillis,
                () -> server.status.view().clusterId())
            .issue(new Principal("ann", 1), access());
    String renewal = "/v1/leases/7f/keep-alive";
    assertThat(server.send("POST", renewal, "", "Authorization", "Bearer " + ann).status())
        .isEqualTo(200);
    assertThat(server.send("POST", renewal, "").status()).isEqualTo(401);
  }

  /** Users may be enabled between two looks at them. */
  @Test
  void aClientsWriteIsNeverSentInTheNodesName() throws Exception {
    CompletableFuture<Operation> sent = new CompletableFuture<>();
    server.gateway.answer =
        request -> {
          sent.complete(request.operation());
          return server.gateway.serve(request);
        };
    NodeStatus before = new NodeStatus("n1", Set.of());
    enableUsers();
    Operation write = new Operation.Write(new Command.KeepAlive());
    try (LocalGateway gateway =
        new LocalGateway(server.services, Runnable::run, server.system.executionContext())) {
      new ClientGateway(gateway, before)
          .submit(Principal.NOBODY, write, null, Duration.ofSeconds(5));
      assertThat(sent.get(10, TimeUnit.SECONDS)).isEqualTo(write);
    }
  }

  @Test
  void aNodeWithoutStateTellsStrangersNoEvents() {
    NodeControls.access(server.status, null);
    assertThat(server.get("/v1/events").status()).isEqualTo(503);
  }
}
