package synod.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether anybody still wants the outcome of a stage, so that a request for a lock, a permit
 * or a lease is withdrawn before its grant would reach nobody. A future does not know its inputs,
 * so the stages that may lead to such a request form this second graph.
 *
 * <p>A stage is a <i>consumer</i> of each of its inputs. It drops them when it ends, and while all
 * of its own consumers have dropped it. A request that loses its last consumer is withdrawn. Each
 * request is either granted or withdrawn, and never both.
 *
 * <p>Methods return the requests that they have withdrawn, and the caller must cancel them, because
 * that runs application code. Thread-safe.
 */
final class Demand {
  /** Guards all instances, because any two graphs can be joined. */
  private static final Object LOCK = new Object();

  /** The result of the request; null if this stage is no request. */
  private final @Nullable Future<?> request;

  /** The request to which this stage is chained, directly or through other stages. */
  private final @Nullable Demand origin;

  private final List<Demand> inputs = new ArrayList<>();

  /** The races that this request wins by being granted. */
  private final List<Demand> races = new ArrayList<>();

  private long consumers;
  private boolean hasDroppedInputs;
  private boolean hasEnded;

  /** Whether this request has been granted or withdrawn. */
  private boolean isDecided;

  /** The input that has won this race. */
  private @Nullable Demand winner;

  /** Creates the demand of a stage that has no inputs yet. */
  Demand() {
    this(null, null);
  }

  private Demand(@Nullable Future<?> request, @Nullable Demand origin) {
    this.request = request;
    this.origin = request == null ? origin : this;
  }

  static Demand ofRequest(Future<?> result) {
    return new Demand(result, null);
  }

  /** Returns the demand of a new stage that is chained to this stage. */
  Demand chain() {
    Demand next = new Demand(null, origin);
    next.consume(this);
    return next;
  }

  /** Returns the demand of a new stage that wants only the first of this stage and another. */
  Demand race(Demand other) {
    synchronized (LOCK) {
      Demand race = chain();
      race.consume(other);
      for (Demand input : race.inputs) {
        if (input.request != null && !input.isDecided) {
          input.races.removeIf(earlier -> earlier.hasEnded);
          input.races.add(race);
        }
      }
      return race;
    }
  }

  /** Adds an input, which is dropped at once if nobody wants this stage. */
  List<Future<?>> consume(Demand input) {
    synchronized (LOCK) {
      input.keep();
      if (!hasEnded) {
        inputs.add(input);
      }
      return hasDroppedInputs ? drop(List.of(input)) : List.of();
    }
  }

  /** Adds a consumer. A stage that had none wants its inputs again. */
  void keep() {
    synchronized (LOCK) {
      Deque<Demand> wanted = new ArrayDeque<>(List.of(this));
      for (Demand next = wanted.poll(); next != null; next = wanted.poll()) {
        next.consumers++;
        if (next.hasDroppedInputs && !next.hasEnded) {
          next.hasDroppedInputs = false;
          wanted.addAll(next.inputs);
        }
      }
    }
  }

  /** Reports that this stage will use no further input. */
  List<Future<?>> end() {
    synchronized (LOCK) {
      List<Future<?>> withdrawn = hasDroppedInputs ? new ArrayList<>() : drop(inputs);
      hasDroppedInputs = true;
      hasEnded = true;
      inputs.clear();
      return withdrawn;
    }
  }

  /**
   * Like {@link #end}, for a stage that its caller completes. The request to which it is chained is
   * withdrawn even if it has other consumers, because they may only log its outcome.
   */
  List<Future<?>> giveUp() {
    synchronized (LOCK) {
      List<Future<?>> withdrawn = end();
      if (origin != null) {
        origin.withdraw(withdrawn);
      }
      return withdrawn;
    }
  }

  /**
   * Decides to deliver the outcome of this request. It wins its races in the same step, so that two
   * requests cannot both be granted to a stage that takes only one.
   *
   * @return empty if this request has been withdrawn
   */
  Optional<List<Future<?>>> grant() {
    synchronized (LOCK) {
      if (isDecided) {
        return Optional.empty();
      }
      isDecided = true;
      List<Future<?>> withdrawn = new ArrayList<>();
      races.forEach(race -> withdrawn.addAll(race.finish(this)));
      races.clear();
      return Optional.of(withdrawn);
    }
  }

  /** Reports that an input of this race has its outcome. The first report drops the other input. */
  List<Future<?>> finish(Demand input) {
    synchronized (LOCK) {
      if (winner != null) {
        return List.of();
      }
      winner = input;
      inputs.remove(input);
      List<Future<?>> withdrawn = hasDroppedInputs ? List.of() : drop(inputs);
      inputs.clear();
      return withdrawn;
    }
  }

  boolean isWonBy(Demand input) {
    synchronized (LOCK) {
      return input.equals(winner);
    }
  }

  /** Does not recurse, because an asynchronous loop can nest any number of stages. */
  private static List<Future<?>> drop(List<Demand> stages) {
    List<Future<?>> withdrawn = new ArrayList<>();
    Deque<Demand> dropped = new ArrayDeque<>(stages);
    for (Demand next = dropped.poll(); next != null; next = dropped.poll()) {
      if (--next.consumers == 0 && !next.hasDroppedInputs) {
        next.hasDroppedInputs = true;
        next.withdraw(withdrawn);
        dropped.addAll(next.inputs);
      }
    }
    return withdrawn;
  }

  private void withdraw(List<Future<?>> withdrawn) {
    if (request != null && !isDecided) {
      isDecided = true;
      withdrawn.add(request);
    }
  }
}
