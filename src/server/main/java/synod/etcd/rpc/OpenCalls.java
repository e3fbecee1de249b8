package synod.etcd.rpc;

import com.google.protobuf.Message;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;
import synod.server.RequestMemory;
import synod.server.SharedResources;

/**
 * Tracks all calls in progress and limits the memory that they hold. Confined to the event loop.
 */
public final class OpenCalls {
  /** Time after which an incomplete request can be evicted to free memory for other requests. */
  private static final Duration EVICTABLE_AFTER = Duration.ofSeconds(1);

  /**
   * Time after which a call is aborted if its client stalls in the middle of a request or response.
   */
  private static final Duration STALLED_AFTER = Duration.ofSeconds(30);

  private static final Duration TICK = Duration.ofSeconds(1);

  /** Number of leaderless ticks before streams that require a leader are closed. */
  private static final int LEADERLESS_TICKS = 2;

  private final SharedResources resources;
  private final CallAuthorization access;
  private final Set<RpcCall<?, ?>> open = new LinkedHashSet<>();
  private final RequestMemory unauthenticated;
  private final long maxUnsent;
  private long unsent;
  private int leaderlessTicks;
  private boolean isStopping;

  public OpenCalls(SharedResources resources, CallAuthorization access) {
    this.resources = resources;
    this.access = access;
    NodeConfig config = resources.services().config();
    unauthenticated = new RequestMemory(config.budget(HeapBudget.UNAUTHENTICATED));
    maxUnsent = config.budget(HeapBudget.UNSENT);
    resources.loop().after(TICK, this::tick);
  }

  SharedResources resources() {
    return resources;
  }

  public CallAuthorization access() {
    return access;
  }

  /** Runs a task on the event loop. */
  public void execute(Runnable task) {
    resources.loop().execute(task);
  }

  public <Q extends Message, A extends Message> void open(
      HttpServerRequest wire,
      Clients.OpenStream stream,
      Format format,
      Method<Q, A> method,
      Duration timeout) {
    method.counts().start();
    if (isStopping || (needsLeader(wire) && !hearsLeader())) {
      EtcdError error = isStopping ? EtcdError.STOPPED : EtcdError.NO_LEADER;
      format.fail(wire.response(), false, error);
      method.counts().end(error.code().number());
    } else {
      RpcCall<Q, A> call = new RpcCall<>(this, wire, stream, format, method, timeout);
      open.add(call);
      call.begin();
    }
  }

  void remove(RpcCall<?, ?> call) {
    open.remove(call);
  }

  /** The memory pool for a stream's requests. Unauthenticated streams have a separate pool. */
  RequestMemory memory(Clients.OpenStream stream) {
    return stream.isKnown() ? resources.requests() : unauthenticated;
  }

  /**
   * Aborts one stalled request in the given call's memory pool. Returns false if none is stalled.
   */
  boolean evictStalled(RpcCall<?, ?> call) {
    Optional<RpcCall<?, ?>> stalled =
        open.stream()
            .filter(other -> other != call && other.pool() == call.pool())
            .filter(other -> other.hasStaleInput(EVICTABLE_AFTER))
            .findFirst();
    stalled.ifPresent(RpcCall::giveUp);
    return stalled.isPresent();
  }

  /** Adjusts the total size of the small responses that have not been written yet. */
  void addUnsent(long bytes) {
    unsent += bytes;
  }

  /** Aborts the calls that have stalled longest, until the unsent bytes are within the limit. */
  void limitUnsent() {
    while (unsent > maxUnsent) {
      open.stream()
          .filter(call -> call.unsent() > 0)
          .min(Comparator.comparingLong(RpcCall::progressAt))
          .orElseThrow()
          .giveUp();
    }
  }

  /** Whether the client asked for the call to fail when this node has no leader. */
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

  /** Rejects new calls and ends streams. Unary calls in progress are allowed to complete. */
  public void stop() {
    isStopping = true;
    List.copyOf(open).forEach(RpcCall::stopStream);
  }
}
