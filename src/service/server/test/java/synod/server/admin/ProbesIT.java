package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.model.Reason;
import synod.model.request.Outcome;
import synod.paxos.Role;
import synod.server.OneNode;
import synod.server.ServerFixture;

/** Checks that a supervisor that uses etcd's probes restarts only the nodes that need it. */
@Timeout(60)
class ProbesIT {
  /** The liveness probe of kubeadm before version 1.31. */
  private static final String OLD_LIVENESS = "/health?exclude=NOSPACE&serializable=true";

  private final ServerFixture node = new ServerFixture();

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  private String probe(String target) throws Exception {
    HttpResponse<String> response =
        OneNode.CLIENT.send(
            HttpRequest.newBuilder(node.uri(target)).build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  @Test
  void aNodeWithoutAQuorumIsLiveButNotReady() throws Exception {
    node.gateway.answer = request -> new Outcome.Refused(Reason.UNAVAILABLE, "no quorum");

    assertThat(probe("/livez?verbose")).isEqualTo("200 [+]serializable_read ok\nok\n");
    assertThat(probe(OLD_LIVENESS)).startsWith("200 ");
    assertThat(probe("/health")).startsWith("503 ").contains("RAFT NO LEADER");
    assertThat(probe("/readyz")).startsWith("503 ").contains("[-]linearizable_read failed");
    assertThat(probe("/readyz?exclude=unknown&exclude=linearizable_read")).isEqualTo("200 ok\n");
  }

  @Test
  void aNodeWithoutSpaceIsLive() throws Exception {
    node.facts.overQuota(new TreeSet<>(Set.of("n1")));

    assertThat(probe("/livez")).startsWith("200 ");
    assertThat(probe(OLD_LIVENESS)).startsWith("200 ");
    assertThat(probe("/health?serializable=true")).startsWith("503 ").contains("ALARM NOSPACE");
  }

  @Test
  void aNodeWithAFailedRoleIsNotLive() throws Exception {
    node.facts.role(Role.ACCEPTOR, role -> role.failedPermanently("EIO"));

    assertThat(probe("/livez")).startsWith("503 ").contains("the acceptor failed: EIO");
    assertThat(probe(OLD_LIVENESS)).startsWith("503 ");
    assertThat(probe("/readyz/serializable_read")).startsWith("503 ");
    assertThat(probe("/readyz/data_corruption")).startsWith("200 ");
  }

  @Test
  void aNodeWhoseLoopIsStuckFailsItsLivenessProbes() {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    CompletableFuture<Void> stuck = new CompletableFuture<>();
    node.binding
        .resources()
        .loop()
        .next(
            () -> {
              stuck.complete(null);
              resumed.join();
            });
    stuck.join();
    try {
      for (String path : List.of("/livez", "/health/live")) {
        HttpRequest probe =
            HttpRequest.newBuilder(node.uri(path)).timeout(Duration.ofMillis(300)).build();
        assertThatThrownBy(() -> OneNode.CLIENT.send(probe, HttpResponse.BodyHandlers.discarding()))
            .isInstanceOf(HttpTimeoutException.class);
      }
    } finally {
      resumed.complete(null);
    }
  }
}
