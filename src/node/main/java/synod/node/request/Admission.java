package synod.node.request;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.config.HeapBudget;
import synod.node.config.NodeConfig;
import synod.node.state.MemberHeaps;
import synod.node.state.NodeFacts;
import synod.node.state.NodeState;
import synod.paxos.Role;
import synod.store.ReadView;
import synod.store.expiry.Leases;
import synod.store.expiry.Session;
import synod.store.mvcc.KeySpace;
import synod.store.mvcc.Keys;

/**
 * Rejects all requests while the learner is stopped, and writes that exceed this node's configured
 * limits or would not fit in the smallest member's heap. The checks run before a write enters the
 * log, because their result may differ between nodes. They do not block. Thread-safe.
 */
final class Admission {
  /** The approximate heap of a key in the index beyond its length, including its version. */
  private static final int BYTES_PER_KEY = Keys.INDEX_OVERHEAD_BYTES + 24;

  private static final Outcome.Refused TOO_MANY_KEYS =
      new Outcome.Refused(Reason.OVERLOADED, "too many keys are on their way to the key index");

  private final NodeConfig config;
  private final NodeState state;
  private final MemberHeaps heaps;
  private final PendingKeys pending = new PendingKeys();

  Admission(NodeConfig config, NodeState state) {
    this.config = config;
    this.state = state;
    heaps = state.heaps();
  }

  /**
   * Returns the outcome that rejects an operation, or empty if the operation is admitted. The
   * outcome of an admitted operation must be passed to {@link #ended}.
   *
   * @param barrier see {@link PendingKeys#settleAbove}
   */
  Optional<Outcome.Refused> admit(Operation operation, Supplier<CompletionStage<Boolean>> barrier) {
    Optional<Outcome.Refused> refusal = refusal(operation);
    long growth = refusal.isEmpty() ? possibleGrowth(operation) : 0;
    if (growth == 0) {
      return refusal;
    }
    long room = heaps.roomForPendingKeys();
    // An overwrite can enlarge its key's version, so it must fit too. Negative room means that a
    // member has been given too small a heap, and refusing overwrites would not help that member.
    if (heaps.isIndexFull() && room >= 0 && growth > room) {
      String why = "the key index has no room for this write; ";
      return Optional.of(
          new Outcome.Refused(Reason.QUOTA_EXCEEDED, why + heaps.describeFullIndex()));
    }
    boolean fits = pending.tryAdd(growth, room);
    pending.settleAbove(fits ? room / 2 : 0, barrier);
    return fits ? refusal : Optional.of(TOO_MANY_KEYS);
  }

  void ended(Operation operation, Outcome outcome) {
    long growth = possibleGrowth(operation);
    if (growth > 0) {
      pending.remove(growth, outcome instanceof Outcome.Unknown);
    }
  }

  /** The bytes that an operation adds to the index if all of its keys are new. */
  private static long possibleGrowth(Operation operation) {
    Command command = operation instanceof Operation.Write write ? write.command().bare() : null;
    if (command instanceof Command.Put put) {
      return BYTES_PER_KEY + put.key().length;
    } else if (command instanceof Command.Transact transact) {
      return putKeys(transact.transaction()).mapToLong(key -> BYTES_PER_KEY + key.length).sum();
    } else if (command instanceof Command.OpenSession) {
      return Session.FIXED_BYTES;
    }
    return command instanceof Command.GrantLease ? Leases.LEASE_BYTES : 0;
  }

  private Optional<Outcome.Refused> refusal(Operation operation) {
    Optional<String> stopped = stoppedLearner();
    if (stopped.isPresent()) {
      return Optional.of(new Outcome.Refused(Reason.UNAVAILABLE, stopped.get()));
    }
    if (!(operation instanceof Operation.Write write)) {
      return Optional.empty();
    }
    MemberHeaps.Heap smallest = heaps.smallest();
    Command command = write.command().bare();
    // Opening a session may use the reserved part of the memory budget, because a client needs a
    // session to delete keys.
    if (command instanceof Command.OpenSession
        ? heaps.indexBytes() >= HeapBudget.KEY_INDEX.of(heaps.smallestReplica().bytes())
        : heaps.isIndexFull() && growsIndex(command)) {
      return Optional.of(new Outcome.Refused(Reason.QUOTA_EXCEEDED, heaps.describeFullIndex()));
    }
    return config
        .admission()
        .requests()
        .within(HeapBudget.largestRequest(smallest.bytes()))
        .checkSize(write.command())
        .map(problem -> new Outcome.Refused(Reason.INVALID, problem));
  }

  /**
   * Returns the reason why the local learner is stopped, or empty if the learner is not stopped. No
   * request can be answered without the learner, so clients should try another node immediately.
   */
  private Optional<String> stoppedLearner() {
    NodeFacts.RoleView learner = state.facts().view().roles().get(Role.LEARNER);
    if (learner == null) {
      return Optional.empty();
    } else if (learner.state() == NodeFacts.RoleState.FAILED) {
      return Optional.of("the learner of this node has stopped permanently: " + learner.detail());
    }
    return learner.lacksStorage()
        ? Optional.of("the learner of this node has to wait: " + learner.detail())
        : Optional.empty();
  }

  private boolean growsIndex(Command command) {
    Stream<byte[]> keys = Stream.empty();
    if (command instanceof Command.Put put) {
      keys = Stream.of(put.key());
    } else if (command instanceof Command.Transact transact) {
      keys = putKeys(transact.transaction());
    }
    try (ReadView view = state.views().pin()) {
      KeySpace present = view == null ? null : view.keys();
      return command instanceof Command.GrantLease
          || keys.anyMatch(key -> present == null || present.get(key) == null);
    }
  }

  /** Returns the keys written by puts in any branch of the transaction. */
  private static Stream<byte[]> putKeys(Transaction transaction) {
    return Stream.concat(transaction.success().stream(), transaction.failure().stream())
        .flatMap(
            step -> {
              if (step instanceof Transaction.NestedTransaction nested) {
                return putKeys(nested.transaction());
              }
              return step instanceof Transaction.Put put ? Stream.of(put.key()) : Stream.empty();
            });
  }
}
