package synod.etcd;

import com.google.protobuf.Message;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import synod.http.SharedResources;
import synod.node.NodeStatus;

/**
 * All calls that are being answered, with the limits on their number and on what they hold. Belongs
 * to the event loop.
 */
final class OpenCalls {
  /** Limit on calls; most of them are watches, which hold nothing while there are no changes. */
  private static final int MAX_CALLS = 4_000;

  /** Limit on the bytes of small answers that clients don't take. */
  private static final long MAX_UNSENT_BYTES = 4 << 20;

  /** Time after which a call is given up that its client has left half-done. */
  private static final Duration STALLED_AFTER = Duration.ofSeconds(30);

  /** Limit on the wait for a new store: until then, its cluster may still be without a leader. */
  private static final Duration NEW_STORE_WITHIN = Duration.ofSeconds(2);

  private static final Duration TICK = Duration.ofSeconds(1);

  /** Ticks without a leader after which calls end whose clients would rather ask another node. */
  private static final int LEADERLESS_TICKS = 2;

  private final SharedResources resources;
  private final Clients clients;
  private final Access access;
  private final Set<Exchange<?, ?>> open = new LinkedHashSet<>();
  private final Shares shares = new Shares();
  private long unsent;
  private int leaderlessTicks;
  private boolean isStopping;

  OpenCalls(SharedResources resources, Clients clients, Access access) {
    this.resources = resources;
    this.clients = clients;
    this.access = access;
    resources.loop().after(TICK, this::tick);
  }

  SharedResources resources() {
    return resources;
  }

  Access access() {
    return access;
  }

  /**
   * Tells when a new store has its first revision, which it gets once its nodes know that all of
   * them run this program. A change before that would have a lower revision than in etcd, and
   * transactions would be refused.
   *
   * @return empty if it has one already
   */
  Optional<CompletionStage<Boolean>> storeBegun() {
    NodeStatus status = resources.services().status();
    return status.view().revision() > 0
        ? Optional.empty()
        : Optional.of(
            status
                .reached(1)
                .completeOnTimeout(false, NEW_STORE_WITHIN.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** Runs a task on the event loop. */
  void execute(Runnable task) {
    resources.loop().execute(task);
  }

  /** Does work that would keep the event loop for long. */
  <T> CompletionStage<T> elsewhere(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, resources.services().system().executionContext());
  }

  <Q extends Message, A extends Message> void open(
      HttpServerRequest wire, Format format, Method<Q, A> method, Duration timeout) {
    if (isStopping || !hasRoom(wire.remoteAddress().hostAddress())) {
      format.fail(wire.response(), false, isStopping ? Refusal.STOPPED : Refusal.TOO_MANY_REQUESTS);
    } else if (needsLeader(wire) && !hearsLeader()) {
      format.fail(wire.response(), false, Refusal.NO_LEADER);
    } else {
      clients.callBegins(wire.connection());
      Exchange<Q, A> call = new Exchange<>(this, wire, format, method, timeout);
      open.add(call);
      shares.add(call.client());
    }
  }

  /** Whether a client may begin a call; at the limit, the client with the most gives one up. */
  private boolean hasRoom(String client) {
    if (open.size() >= MAX_CALLS) {
      shares
          .giverTo(client)
          .flatMap(giver -> open.stream().filter(call -> call.client().equals(giver)).findFirst())
          .ifPresent(Exchange::giveUp);
    }
    return open.size() < MAX_CALLS;
  }

  void remove(Exchange<?, ?> call, HttpConnection connection) {
    if (open.remove(call)) {
      shares.remove(call.client());
      clients.callEnds(connection);
    }
  }

  /** Counts the bytes of small answers that the connections haven't taken yet. */
  void addUnsent(long bytes) {
    unsent += bytes;
    if (bytes > 0 && unsent > MAX_UNSENT_BYTES) {
      open.stream()
          .filter(call -> call.unsent() > 0)
          .min(Comparator.comparingLong(Exchange::progressAt))
          .ifPresent(Exchange::giveUp);
    }
  }

  /** Whether the client wants no answers of a node that is cut off from the others. */
  static boolean needsLeader(HttpServerRequest wire) {
    return "true".equals(wire.getHeader("hasleader"));
  }

  private boolean hearsLeader() {
    return resources.services().status().view().leadership().isHeard();
  }

  private void tick() {
    leaderlessTicks = hearsLeader() ? 0 : leaderlessTicks + 1;
    if (leaderlessTicks >= LEADERLESS_TICKS) {
      List.copyOf(open).forEach(Exchange::endWithoutLeader);
    }
    List.copyOf(open).stream()
        .filter(call -> call.isStalled(STALLED_AFTER))
        .forEach(Exchange::giveUp);
    if (!isStopping) {
      resources.loop().after(TICK, this::tick);
    }
  }

  /** Takes no new calls, and ends streams; other calls are completed. */
  void stop() {
    isStopping = true;
    List.copyOf(open).forEach(Exchange::stopStream);
  }
}
