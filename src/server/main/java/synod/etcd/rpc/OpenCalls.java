package synod.etcd.rpc;

import com.google.protobuf.Message;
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
import synod.node.status.NodeStatus;
import synod.server.RequestMemory;
import synod.server.SharedResources;

/**
 * All calls that are being answered, with the limits on the memory that they hold. Belongs to the
 * event loop.
 */
public final class OpenCalls {
  /** Limit on the bytes of small answers that clients don't take. */
  private static final long MAX_UNSENT_BYTES = 8 << 20;

  /** Limit on the bytes of requests without valid credentials. */
  private static final long STRANGERS_BYTES = 3 << 20;

  /** Time after which an unfinished request loses its memory to requests that have no room. */
  private static final Duration EVICTABLE_AFTER = Duration.ofSeconds(1);

  /** Time after which a call is given up that its client has left half-done. */
  private static final Duration STALLED_AFTER = Duration.ofSeconds(30);

  /** Limit on the wait for a new store: until then, its cluster may still be without a leader. */
  private static final Duration NEW_STORE_WITHIN = Duration.ofSeconds(2);

  private static final Duration TICK = Duration.ofSeconds(1);

  /** Ticks without a leader after which calls end whose clients would rather ask another node. */
  private static final int LEADERLESS_TICKS = 2;

  private final SharedResources resources;
  private final CallAuthorization access;
  private final Set<RpcCall<?, ?>> open = new LinkedHashSet<>();
  private final RequestMemory ofStrangers = new RequestMemory(STRANGERS_BYTES);
  private long unsent;
  private int leaderlessTicks;
  private boolean isStopping;

  public OpenCalls(SharedResources resources, CallAuthorization access) {
    this.resources = resources;
    this.access = access;
    resources.loop().after(TICK, this::tick);
  }

  SharedResources resources() {
    return resources;
  }

  public CallAuthorization access() {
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
  public void execute(Runnable task) {
    resources.loop().execute(task);
  }

  /** Does work that would keep the event loop for long. */
  <T> CompletionStage<T> elsewhere(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, resources.services().system().executionContext());
  }

  public <Q extends Message, A extends Message> void open(
      HttpServerRequest wire,
      Clients.OpenStream stream,
      Format format,
      Method<Q, A> method,
      Duration timeout) {
    if (isStopping) {
      format.fail(wire.response(), false, EtcdError.STOPPED);
    } else if (needsLeader(wire) && !hearsLeader()) {
      format.fail(wire.response(), false, EtcdError.NO_LEADER);
    } else {
      RpcCall<Q, A> call = new RpcCall<>(this, wire, stream, format, method, timeout);
      open.add(call);
      call.begin();
    }
  }

  void remove(RpcCall<?, ?> call) {
    open.remove(call);
  }

  /** The memory for a stream's requests. Strangers cannot use that of authenticated clients. */
  RequestMemory memory(Clients.OpenStream stream) {
    return stream.isKnown() ? resources.requests() : ofStrangers;
  }

  /** Holds memory for a call's request, if necessary at the expense of stalled requests. */
  boolean hold(RpcCall<?, ?> call, long bytes) {
    while (!call.memory().hold(call.client(), bytes)) {
      Optional<RpcCall<?, ?>> stalled =
          open.stream()
              .filter(other -> other != call && other.memory() == call.memory())
              .filter(other -> other.hasStaleInput(EVICTABLE_AFTER))
              .findFirst();
      if (stalled.isEmpty()) {
        return false;
      }
      stalled.get().giveUp();
    }
    return true;
  }

  /** Counts the bytes of small answers that the connections haven't taken yet. */
  void addUnsent(long bytes) {
    unsent += bytes;
  }

  /** Gives up the calls whose clients have read nothing for longest, while there are too many. */
  void limitUnsent() {
    while (unsent > MAX_UNSENT_BYTES) {
      open.stream()
          .filter(call -> call.unsent() > 0)
          .min(Comparator.comparingLong(RpcCall::progressAt))
          .orElseThrow()
          .giveUp();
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
    List.copyOf(open).forEach(RpcCall::checkCaller);
    leaderlessTicks = hearsLeader() ? 0 : leaderlessTicks + 1;
    if (leaderlessTicks >= LEADERLESS_TICKS) {
      List.copyOf(open).forEach(RpcCall::endWithoutLeader);
    }
    List.copyOf(open).stream()
        .filter(call -> call.isStalled(STALLED_AFTER))
        .forEach(RpcCall::giveUp);
    if (!isStopping) {
      resources.loop().after(TICK, this::tick);
    }
  }

  /** Takes no new calls, and ends streams; other calls are completed. */
  public void stop() {
    isStopping = true;
    List.copyOf(open).forEach(RpcCall::stopStream);
  }
}
