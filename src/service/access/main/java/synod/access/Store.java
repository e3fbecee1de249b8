package synod.access;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.loop.Loop;
import synod.access.memory.MemoryBudget;
import synod.access.read.ResponseStreamer;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.access.read.ViewLostException;
import synod.access.read.WriteViews;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;
import synod.node.health.NodeMonitor;
import synod.node.request.RequestService;
import synod.node.runtime.ReaderThreads;
import synod.node.state.AuthState;
import synod.platform.concurrent.Causes;
import synod.store.NotPermittedException;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.mvcc.MvccView;

/**
 * The door through which every API reads, writes and watches keys. It decides how recent a read
 * must be, who may see what, which view a response comes from, and how much memory it needs. It
 * knows no socket: an API turns bytes into a call of this class, and the result into bytes.
 * Confined to its {@link Loop}.
 *
 * <p>Invariant: a client's permission to read is checked with the users of the view that is read,
 * and with the latest users while the response is streamed. Its permission to write is checked when
 * the write is applied.
 */
public final class Store {
  /** Covers a previous value, its encoding, and a copy of the encoding. */
  private static final int COPIES_OF_A_VALUE = 3;

  private static final Query REVISIONS = new Query.Revisions();

  private final Loop loop;
  private final NodeMonitor monitor;
  private final NodeConfig config;
  private final ReadViews views;
  private final RequestService requests;
  private final ReadBarriers barriers;
  private final MemoryBudget budget;
  private final ResponseStreamer streamer;

  /**
   * @param requests must complete its outcomes on the loop
   * @param budget the memory for large responses
   */
  public Store(
      NodeConfig config,
      RequestService requests,
      ReadViews views,
      NodeMonitor monitor,
      ReaderThreads readers,
      Loop loop,
      MemoryBudget budget) {
    this.config = config;
    this.requests = requests;
    this.views = views;
    this.monitor = monitor;
    this.loop = loop;
    this.budget = budget;
    barriers = new ReadBarriers(loop, requests, monitor);
    streamer =
        new ResponseStreamer(
            loop,
            views,
            this::users,
            requests::whyNotServing,
            readers,
            budget,
            config.budget(HeapBudget.KEY_INDEX_COPY));
  }

  // Reads

  /** Begins a read. Linearizable reads that begin in one turn of the loop share a round trip. */
  public PendingRead read(Requester requester, Operation.Read read, Duration timeout) {
    return new PendingRead(
        streamer,
        budget,
        largestValue(),
        requester,
        read.query(),
        barriers.await(requester, read, timeout));
  }

  /** Begins a transaction that changes nothing, and is therefore not written to the log. */
  public PendingTransaction read(
      Principal client, Command.Transact readOnly, boolean isStale, Duration timeout) {
    return new PendingTransaction(
        streamer, client, readOnly, requests.awaitView(client, readOnly, isStale, timeout));
  }

  /**
   * Answers a query as a whole, without reserving memory: for the revisions, about the cluster, or
   * for a caller in this JVM. The gateway holds the read until it is answered. Thread-safe.
   *
   * @return the outcome; fails with a {@link NotPermittedException} if the client lacks permission
   */
  public CompletionStage<Outcome> ask(Principal client, Operation.Read read, Duration timeout) {
    return requests.submit(client, read, null, timeout);
  }

  /**
   * Waits until the replica has every write that was acknowledged before this call.
   *
   * @return an answer to {@link Query.Revisions}; fails with an {@link UnservedException}
   */
  public CompletionStage<Outcome.Answered> catchUp(Duration timeout) {
    return ask(Principal.NODE, new Operation.LinearizableRead(REVISIONS), timeout)
        .thenApply(UnservedException::require);
  }

  /**
   * Streams a long response from the latest view, without asking other nodes.
   *
   * @param minSlot the slot that the view must contain
   * @param permission checks the client against the users of the view
   */
  public <T> CompletionStage<Void> scan(
      long minSlot,
      Function<AccessControl, AccessControl.Verdict> permission,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> sink) {
    return streamer.send(minSlot, permission, false, open, sink);
  }

  /** A revision after the given slot at which a key does not exist; empty if none is at hand. */
  public OptionalLong revisionWithout(byte[] key, long slot) {
    try (ReadView now = views.pin()) {
      return now != null && now.applied() >= slot && now.keys().get(key) == null
          ? OptionalLong.of(now.revision())
          : OptionalLong.empty();
    }
  }

  /** The size of the largest value to expect. Other nodes may have a higher limit than this one. */
  public int largestValue() {
    return Math.max(config.admission().requests().maxBytes(), RequestLimits.DEFAULT_BYTES);
  }

  // Writes

  /**
   * Submits a command whose result contains no keys.
   *
   * @param session null if the client has none
   * @return the outcome; fails with a {@link NotPermittedException} if the client lacks permission
   */
  public CompletionStage<Outcome> write(
      Principal client, Command command, Request.@Nullable Stamp session, Duration timeout) {
    return requests.submit(client, new Operation.Write(command), session, timeout);
  }

  /**
   * Submits a write that cleans up after a client, with the node's own permissions. It takes effect
   * even while the replica has {@linkplain #whyStalled stalled}, but its outcome is then unknown.
   */
  public CompletionStage<Outcome> cleanUp(Command command) {
    return requests.cleanUp(command);
  }

  /**
   * Submits a put or delete that returns the previous value. Memory is reserved only after the
   * write, when the size of that value is known.
   *
   * @param encode builds the response, on any thread
   */
  public <T> CompletionStage<Reserved<T>> writeWithPrevious(
      Requester requester,
      Command command,
      Request.@Nullable Stamp session,
      Duration timeout,
      Function<Outcome, T> encode) {
    Principal client = requester.principal();
    long deadline = System.nanoTime() + timeout.toNanos();
    LastSliceSink<T> sink =
        new LastSliceSink<>(
            requester.client(), () -> requester.isClosed() || System.nanoTime() - deadline > 0);
    Function<Outcome, T> checked = outcome -> encode.apply(requests.checked(client, outcome));
    return WriteViews.after(
        views,
        () -> write(client, command, session, timeout),
        (outcome, view) -> readPrevious(outcome, view, checked, sink));
  }

  private <T> CompletionStage<Reserved<T>> readPrevious(
      Outcome outcome,
      @Nullable ReadView view,
      Function<Outcome, T> encode,
      LastSliceSink<T> sink) {
    Function<Outcome, CompletionStage<Reserved<T>>> small =
        other -> CompletableFuture.completedFuture(new Reserved<>(encode.apply(other), null));
    if (!(outcome instanceof Outcome.Written written
        && written.result() instanceof Result.Applied applied)) {
      return small.apply(outcome);
    }
    if (view == null) {
      return small.apply(Outcome.Unknown.PREVIOUS_LOST);
    }
    return streamer
        .send(
            view.pin(),
            List.of(),
            // The response is a single slice, and its encoder checks the permission.
            access -> AccessControl.Verdict.ALLOWED,
            same ->
                Slices.single(
                    previousMemory(same, applied),
                    () -> encode.apply(WriteViews.withPrevious(same, applied, written.slot()))),
            sink)
        .thenApply(done -> sink.reserved())
        // A lost view must not become a refusal, because the write has been applied.
        .exceptionallyCompose(
            failure ->
                Causes.unwrap(failure) instanceof ViewLostException
                    ? small.apply(Outcome.Unknown.PREVIOUS_LOST)
                    : CompletableFuture.failedFuture(failure));
  }

  /** The memory for a response with the entry that a write has replaced. Reads only metadata. */
  private static long previousMemory(ReadView view, Result.Applied applied) {
    if (!view.keys().hasChanges(applied.revision())) {
      return 0;
    }
    return view.keys()
        .replacedBy(applied.revision())
        .map(old -> COPIES_OF_A_VALUE * ((long) old.key().length + old.valueBytes()))
        .orElse(0L);
  }

  /**
   * Submits a transaction, and streams its response from the state in which it was applied.
   *
   * @param result extracts the result from an outcome, and throws if there is none
   * @param open creates the response's slices. Its key space is null if the transaction read
   *     nothing, or if this node's replica is not open
   */
  public <T> CompletionStage<Void> transact(
      Requester requester,
      Transaction transaction,
      Request.@Nullable Stamp session,
      Duration timeout,
      Function<Outcome, Result.Transacted> result,
      BiFunction<Result.Transacted, MvccView, Slices<T>> open,
      SliceSink<T> sink) {
    Command command = new Command.Transact(transaction);
    return streamer.transact(
        requester.principal(),
        transaction,
        () -> write(requester.principal(), command, session, timeout),
        result,
        open,
        sink);
  }

  // Watches

  /**
   * Reads from the latest view for many watches at once, so it checks no permission. Before an
   * event is sent, its receiver must be checked against {@link #users}.
   *
   * @param isShort whether the read takes about as long as reading a single key
   */
  public <T> CompletionStage<Void> changes(
      boolean isShort, Function<MvccView, Slices<T>> open, SliceSink<T> sink) {
    return streamer.send(
        0, access -> AccessControl.Verdict.ALLOWED, isShort, view -> open.apply(view.keys()), sink);
  }

  /**
   * Reads the replica's current and compacted revisions; fails with an {@link UnservedException}.
   */
  public CompletionStage<Query.RevisionsAnswer> revisions() {
    Operation.Read read = new Operation.StaleRead(REVISIONS, 0);
    return ask(Principal.NODE, read, config.timing().requestTimeout())
        .thenApply(outcome -> (Query.RevisionsAnswer) UnservedException.require(outcome).answer());
  }

  /**
   * Returns why calls that wait for changes must end, and new ones be refused; empty if they may
   * continue. Thread-safe.
   */
  public Optional<String> whyStalled() {
    return monitor.whyStalled();
  }

  /** Completes when the replica has reached a revision, or when it stalls. */
  public CompletionStage<?> reached(long revision) {
    return monitor.waiters().reached(revision).thenApplyAsync(isThere -> isThere, loop);
  }

  // Permissions and refusals

  /** Users and roles that are at least as recent as all data that has been read. */
  public AccessControl users() {
    return monitor.access().latest();
  }

  /** Whether this node knows, without asking others, that a client has all permissions. */
  public boolean isUnrestricted(Principal client) {
    AuthState access = monitor.access();
    return access.isKnown() && access.control().isUnrestricted(client);
  }

  /**
   * Checks that a client has all permissions under the cluster's current users. An operation that
   * the state machine does not authorize, such as a change of members, must pass this check first.
   *
   * @param timeout of the whole operation, of which the check takes at most half
   * @return fails with a {@link NotPermittedException} or an {@link UnservedException}
   */
  public CompletionStage<Void> confirmUnrestricted(Principal client, Duration timeout) {
    return requests
        .confirmUnrestricted(client, timeout)
        .thenAccept(failed -> failed.ifPresent(UnservedException::require));
  }

  /** Returns why this node must not serve data now; empty if it may. Thread-safe. */
  public Optional<String> whyNotServing() {
    return requests.whyNotServing();
  }

  /** Returns the refusal of a Java client's lease that would not outlast a failover. */
  public Optional<Outcome> refusalOfTtl(Operation operation) {
    return requests.refusalOfTtl(operation);
  }
}
