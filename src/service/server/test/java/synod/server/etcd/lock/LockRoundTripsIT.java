package synod.server.etcd.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.server.ServerFixture;

/** A candidate asks a quorum for the queue only if its own write has not shown the queue. */
class LockRoundTripsIT {
  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void aFreeLockOrLeadershipNeedsNoQuorumAfterItsWrite() {
    server.gateway.answer =
        request ->
            request.operation() instanceof Operation.LinearizableRead
                ? new Outcome.Refused(Reason.UNAVAILABLE, "no quorum")
                : server.gateway.serve(request);

    assertGranted("lock/lock", "YQ==");
    assertGranted("election/campaign", "Yg==");
  }

  @Test
  void aReplicaThatLacksTheWriteCatchesUpBeforeItDecides() {
    long revision = server.put("/v1/kv/other", "").json().path("revision").asLong();
    AtomicReference<Request> unapplied = new AtomicReference<>();
    server.gateway.answer =
        request -> {
          if (request.operation() instanceof Operation.Write write
              && write.command().unwrap() instanceof Command.Transact) {
            unapplied.set(request);
            return new Outcome.Written(
                new Result.Transacted(revision + 1, 1, List.of(true), List.of()), 100);
          }
          if (request.operation() instanceof Operation.LinearizableRead) {
            server.gateway.serve(unapplied.get());
          }
          return server.gateway.serve(request);
        };

    assertGranted("lock/lock", "YQ==");
  }

  private void assertGranted(String method, String name) {
    ServerFixture.Answer answer =
        server.json("POST", "/v3/" + method, "{\"name\":\"" + name + "\"}");
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }
}
