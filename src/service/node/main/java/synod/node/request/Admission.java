package synod.node.request;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongBinaryOperator;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;
import synod.node.state.MemberHeaps;
import synod.node.state.RoleState;
import synod.node.state.RoleStatus;
import synod.paxos.Role;
import synod.store.ReadView;
import synod.store.expiry.Leases;
import synod.store.expiry.Session;
import synod.store.mvcc.MvccView;
import synod.store.mvcc.MvccWriter;

/**
 * Rejects all requests while the learner is stopped, and writes that exceed this node's configured
 * limits or would not fit in the smallest member's heap. The checks run before a write enters the
 * log, because their result may differ between nodes. They do not block. Thread-safe.
 */
final class Admission {
  /** The approximate heap of a key in the index beyond its length, including its version. */
  private static final int BYTES_PER_KEY = MvccWriter.INDEX_OVERHEAD_BYTES + 24;

  private static final Outcome.Refused TOO_MANY_KEYS =
      new Outcome.Refused(
          Reason.OVERLOADED, "too many new keys are waiting to be applied; retry with backoff");

  private final NodeConfig config;
  private final RequestInputs inputs;
  private final PendingKeys pending = new PendingKeys();

  Admission(RequestInputs inputs) {
    this.config = inputs.config();
    this.inputs = inputs;
  }

  /**
   * Returns the outcome that rejects an operation, or empty if the operation is admitted. The
   * outcome of an admitted operation must be passed to {@link #ended}.
   *
   * @param growth the operation's {@link #possibleGrowth}
   * @param barrier see {@link PendingKeys#settleAbove}
   */
  Optional<Outcome.Refused> admit(
      Operation operation, long growth, Supplier<CompletionStage<Boolean>> barrier) {
    Optional<Outcome.Refused> refusal = refusal(operation);
    if (growth == 0 || refusal.isPresent()) {
      return refusal;
    }
    MemberHeaps heaps = inputs.limits().get().heaps();
    long indexBytes = inputs.size().get().indexBytes();
    long room = heaps.roomForPendingKeys(indexBytes);
    if (room < 0) {
      // A member has been given too small a heap. The index is full, so this write is an overwrite
      // or opens a session, and limiting those would not help that member.
      room = Long.MAX_VALUE;
    } else if (growth > room && heaps.isIndexFull(indexBytes)) {
      // An overwrite can enlarge its key's version, so it must fit too.
      String why = "the key index has no room for this write; ";
      return Optional.of(
          new Outcome.Refused(Reason.QUOTA_EXCEEDED, why + heaps.describeFullIndex(indexBytes)));
    }
    boolean fits = pending.tryAdd(growth, room);
    pending.settleAbove(fits ? room / 2 : 0, barrier);
    return fits ? refusal : Optional.of(TOO_MANY_KEYS);
  }

  void ended(long growth, Outcome outcome) {
    if (growth > 0) {
      pending.remove(growth, outcome instanceof Outcome.Unknown);
    }
  }

  /** The bytes that an operation adds to the index if all of its keys are new. */
  static long possibleGrowth(Operation operation) {
    if (!(operation instanceof Operation.Write write)) {
      return 0;
    }
    Command command = write.command().unwrap();
    if (command instanceof Command.OpenSession) {
      return Session.FIXED_BYTES;
    }
    return command instanceof Command.GrantLease
        ? Leases.LEASE_BYTES
        : measurePuts(command, key -> BYTES_PER_KEY + key.length, Long::sum);
  }

  private Optional<Outcome.Refused> refusal(Operation operation) {
    Optional<String> stopped = stoppedLearner();
    if (stopped.isPresent()) {
      return Optional.of(new Outcome.Refused(Reason.UNAVAILABLE, stopped.get()));
    }
    if (!(operation instanceof Operation.Write write)) {
      return Optional.empty();
    }
    MemberHeaps heaps = inputs.limits().get().heaps();
    long indexBytes = inputs.size().get().indexBytes();
    MemberHeaps.Heap smallest = heaps.smallest();
    Command command = write.command().unwrap();
    // A client needs a session to delete keys, so only the room for pending keys limits sessions.
    if (heaps.isIndexFull(indexBytes)
        && (command instanceof Command.GrantLease || longestNewKey(command) > 0)) {
      return Optional.of(
          new Outcome.Refused(Reason.QUOTA_EXCEEDED, heaps.describeFullIndex(indexBytes)));
    }
    return config
        .admission()
        .requests()
        .within(HeapBudget.largestRequest(smallest.bytes()))
        .checkSize(write.command())
        .or(() -> checkNewKeys(command))
        .map(problem -> new Outcome.Refused(Reason.INVALID, problem));
  }

  /**
   * Returns the reason why the local learner is stopped, or empty if the learner is not stopped. No
   * request can be answered without the learner, so clients should try another node immediately.
   */
  private Optional<String> stoppedLearner() {
    RoleStatus learner = inputs.roles().get().get(Role.LEARNER);
    if (learner == null) {
      return Optional.empty();
    } else if (learner.state() == RoleState.FAILED) {
      return Optional.of("the learner of this node has stopped permanently: " + learner.detail());
    }
    return learner.waitsAfterFailure()
        ? Optional.of("this node's learner failed and is waiting to restart: " + learner.detail())
        : Optional.empty();
  }

  /** Longer keys that exist already, for example after a restore, can still be overwritten. */
  private Optional<String> checkNewKeys(Command command) {
    MemberHeaps.Heap heap = inputs.limits().get().heaps().smallest();
    long limit = HeapBudget.largestKey(heap.bytes());
    long length =
        measurePuts(command, key -> key.length, Math::max) > limit ? longestNewKey(command) : 0;
    if (length <= limit) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "the key has %d bytes; at most %d are allowed. Use a shorter key, or raise the limit on"
                + " %s: %s",
            length,
            limit,
            heap.member(),
            HeapBudget.advice(heap.bytes(), size -> HeapBudget.largestKey(size) >= length)));
  }

  /** The length of the longest key that a command may create; 0 if it creates none. */
  private long longestNewKey(Command command) {
    try (ReadView view = inputs.views().pin()) {
      MvccView current = view == null ? null : view.keys();
      return measurePuts(
          command, key -> current == null || current.get(key) == null ? key.length : 0, Math::max);
    }
  }

  /** Combines a measure of the keys that a command may put, in any branch of a transaction. */
  private static long measurePuts(
      Command command, ToLongFunction<byte[]> measure, LongBinaryOperator combine) {
    long result = 0;
    for (byte[] key : command.keysToPut()) {
      result = combine.applyAsLong(result, measure.applyAsLong(key));
    }
    return result;
  }
}
