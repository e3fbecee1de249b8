package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.access.memory.MemoryBudget;
import synod.admin.etcd.AuthService;
import synod.api.etcd.kv.MemberIds;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.ResponseHeader;
import synod.model.internal.Principal;
import synod.server.OneNode;

/** Concurrent changes of users and roles take work in proportion to their number. */
@Timeout(120)
class AuthServiceIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final AtomicInteger drafts = new AtomicInteger();

  @Test
  void eachOfManyConcurrentChangesCopiesTheUsersAndRolesOnce(@TempDir Path directory)
      throws Exception {
    OneNode node = new OneNode(directory);
    try {
      AuthService auth = new AuthService(node.resources(), new MemberIds(node.resources().node()));
      List<CompletionStage<ResponseHeader>> changes =
          CompletableFuture.supplyAsync(
                  () ->
                      IntStream.range(0, 10)
                          .mapToObj(i -> addRole(auth, i == 0 ? "" : "role" + i))
                          .toList(),
                  node.resources().loop())
              .join();
      assertThat(changes.get(0)).failsWithin(TIMEOUT);
      changes.subList(1, 10).forEach(change -> assertThat(change).succeedsWithin(TIMEOUT));
      assertThat(drafts).hasValue(10);
    } finally {
      node.close();
    }
  }

  private CompletionStage<ResponseHeader> addRole(AuthService auth, String name) {
    return auth.change(
        new Call(),
        draft -> {
          drafts.incrementAndGet();
          draft.addRole(name);
        });
  }

  /** A call whose client ignores all responses. */
  private static final class Call implements RpcResponder<ResponseHeader> {
    @Override
    public CompletionStage<Void> send(ResponseHeader answer, MemoryBudget.Reservation memory) {
      return CallHandler.DONE;
    }

    @Override
    public void end(ResponseHeader last, MemoryBudget.Reservation memory) {}

    @Override
    public void end() {}

    @Override
    public void fail(Throwable failure) {}

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public Principal principal() {
      return Principal.NODE;
    }

    @Override
    public String client() {
      return "a";
    }

    @Override
    public Duration timeout() {
      return TIMEOUT;
    }
  }
}
