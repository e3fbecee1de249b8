package synod.access;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.loop.Loop;
import synod.access.loop.ThreadlessLoop;
import synod.access.memory.MemoryBudget;
import synod.access.read.Slices;
import synod.access.read.ViewLostException;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.ReadPart;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.config.NodeConfig;
import synod.node.health.NodeMonitor;
import synod.node.request.RequestService;
import synod.node.runtime.ReaderThreads;
import synod.platform.concurrent.Causes;
import synod.store.ReadViews;
import synod.store.mvcc.MvccView;
import synod.store.mvcc.TransactionReads;

/**
 * Translates the operations of a caller in this JVM into calls of the {@link Store}: for the
 * application of an embedded replica, and for the actor test kit. The caller has all permissions.
 * It takes each outcome as a whole, and the memory of that outcome is its own, so no budget limits
 * it. Thread-safe.
 *
 * <p>Invariant: an operation waits only in the gateway for its turn. Nothing else counts the
 * operations of such a caller, or lets them finish before the node stops.
 */
public final class LocalApi {
  private final Loop loop;
  private final Store store;
  private final Duration maxTimeout;

  public LocalApi(
      NodeConfig config,
      RequestService requests,
      ReadViews views,
      NodeMonitor monitor,
      ReaderThreads readers,
      Loop loop) {
    this.loop = loop;
    maxTimeout = config.timing().requestTimeoutMax();
    MemoryBudget memory = MemoryBudget.unlimited(loop);
    store = new Store(config, requests.answeringOn(loop), views, monitor, readers, loop, memory);
  }

  /**
   * Returns the outcome of an operation. It never fails, and its callbacks must not block. With a
   * {@link ThreadlessLoop}, this method may run the callbacks of other operations.
   */
  public CompletionStage<Outcome> execute(Operation operation, Duration timeout) {
    Duration limit = timeout.compareTo(maxTimeout) < 0 ? timeout : maxTimeout;
    return CompletableFuture.completedFuture(operation)
        .thenComposeAsync(same -> new Call(limit).start(same), loop::next)
        .exceptionally(LocalApi::outcomeOf);
  }

  private static Outcome outcomeOf(Throwable failure) {
    return switch (Causes.unwrap(failure)) {
      case UnservedException unserved -> unserved.outcome();
      case Throwable other -> new Outcome.Unknown("the reply cannot be read: " + other);
    };
  }

  /** One operation. Confined to the loop. */
  private final class Call implements Requester {
    private final long startedAt = loop.now();
    private final Duration timeout;

    /** The outcome of a transaction, without its entries; null until it has arrived. */
    private @Nullable Outcome applied;

    Call(Duration timeout) {
      this.timeout = timeout;
    }

    CompletionStage<Outcome> start(Operation operation) {
      Optional<Outcome> tooShort = store.refusalOfTtl(operation);
      if (tooShort.isPresent()) {
        return CompletableFuture.completedFuture(tooShort.get());
      }
      return switch (operation) {
        case Operation.Write write -> write(write.command());
        case Operation.Read read -> store.ask(principal(), read, timeout);
      };
    }

    private CompletionStage<Outcome> write(Command command) {
      if (command instanceof Command.Transact transact
          && TransactionAnalysis.mayRead(transact.transaction())) {
        return transact(transact.transaction());
      } else if (command.wantPrevious()) {
        return store
            .writeWithPrevious(this, command, null, timeout, Function.identity())
            .thenApply(Call::released);
      }
      return store.write(principal(), command, null, timeout);
    }

    private static Outcome released(Reserved<Outcome> reserved) {
      if (reserved.memory() != null) {
        reserved.memory().release();
      }
      return reserved.response();
    }

    /** If the entries are missing from the outcome, the client queries the ranges itself. */
    private CompletionStage<Outcome> transact(Transaction transaction) {
      LastSliceSink<List<ReadPart>> sink = new LastSliceSink<>(client(), () -> false);
      return store
          .transact(
              this,
              transaction,
              null,
              timeout,
              this::result,
              (done, keys) -> entries(TransactionAnalysis.reads(transaction, done), keys),
              sink)
          .<Outcome>thenApply(sent -> ((Outcome.Written) requireNonNull(applied)).with(sink.last()))
          .exceptionallyCompose(
              failure ->
                  applied != null && Causes.unwrap(failure) instanceof ViewLostException
                      ? CompletableFuture.completedFuture(applied)
                      : CompletableFuture.failedFuture(failure));
    }

    private Result.Transacted result(Outcome outcome) {
      if (outcome instanceof Outcome.Written written
          && written.result() instanceof Result.Transacted done) {
        applied = outcome;
        return done;
      }
      throw new UnservedException(outcome);
    }

    private static Slices<List<ReadPart>> entries(
        List<Query.Range> queries, @Nullable MvccView keys) {
      if (keys == null) {
        return Slices.single(0, List::of);
      }
      TransactionReads reads = new TransactionReads(keys, queries);
      return Slices.after(() -> reads.plan(Long.MAX_VALUE), () -> Slices.single(0, reads::read));
    }

    @Override
    public Principal principal() {
      return Principal.NODE;
    }

    @Override
    public String client() {
      return "this JVM";
    }

    @Override
    public boolean isClosed() {
      return loop.hasPassed(timeout, startedAt);
    }
  }
}
