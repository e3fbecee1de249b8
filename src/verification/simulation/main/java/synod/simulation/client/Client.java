package synod.simulation.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.ObservedKey;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.simulation.base.Payloads;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.Computer;
import synod.simulation.node.World;
import synod.simulation.rule.Watchers;

/**
 * A simulated client that issues one operation at a time, with or without a session. The client
 * retries unanswered requests on other nodes when it is safe to do so, and records all its requests
 * and their responses.
 */
public final class Client {
  /** Marks a housekeeping command, such as opening a session, which the history doesn't record. */
  private static final long UNRECORDED = -1;

  /** Carries a client's requests, and records their outcomes. */
  public interface Harness {
    /**
     * Sends a client's request to a node. Responses are passed to {@link Client#answered}.
     *
     * @return whether a second node also receives the request, in which case the request may take
     *     effect even if one node refuses it
     */
    boolean ask(Client client, Computer gateway, Request request);

    OperationHistory history();

    Watchers watch();
  }

  private final World sim;
  private final Harness harness;
  private final SplittableRandom random;
  private final String name;
  private final boolean inSession;

  /**
   * The node to which this client sends all requests while it is a member, or null to pick nodes at
   * random.
   */
  private final Computer home;

  private final Function<Client, Optional<Operation>> plan;
  private final long timeoutMillis;
  private final int maxAttempts;
  private final boolean acknowledgesAbandoned;
  private final long ttlMillis;

  private SessionId session;
  private long sequence;
  private long acknowledged;
  private long highestRevision;

  /** The id of the outstanding request, if there is one. */
  private long lastRequest;

  private Call call;
  private boolean finished;

  private static final class Call {
    final Operation operation;
    final Request.Stamp stamp;
    final long recordedAs;
    final long firstRequest;
    int attempts;

    /** Whether an attempt has an unknown outcome and may still take effect at any time. */
    boolean mayTakeEffect;

    Call(Operation operation, Request.Stamp stamp, long recordedAs, long firstRequest) {
      this.operation = operation;
      this.stamp = stamp;
      this.recordedAs = recordedAs;
      this.firstRequest = firstRequest;
    }

    Command command() {
      return operation instanceof Operation.Write write ? write.command() : null;
    }

    /** Whether the call can be retried without taking effect twice. */
    boolean isRetryable() {
      return stamp != null || recordedAs == UNRECORDED || command() == null;
    }
  }

  public Client(
      World sim,
      Harness harness,
      String name,
      boolean inSession,
      Computer home,
      Function<Client, Optional<Operation>> plan) {
    this.sim = sim;
    this.harness = harness;
    this.random = sim.random();
    this.name = name;
    this.inSession = inSession;
    this.home = home;
    this.plan = plan;
    int[] timeouts = {100, 300, 800};
    this.timeoutMillis = timeouts[random.nextInt(timeouts.length)];
    this.maxAttempts = 1 + random.nextInt(6);
    this.acknowledgesAbandoned = random.nextBoolean();
    int[] ttls = {1_000, 5_000, 60_000};
    this.ttlMillis = ttls[random.nextInt(ttls.length)];
  }

  public String name() {
    return name;
  }

  /** The highest revision that this client has seen. */
  long highestRevision() {
    return highestRevision;
  }

  /** Whether this client has no operation in flight and none left to issue. */
  public boolean isFinished() {
    return finished;
  }

  /** A description of what this client is waiting for. */
  public String pending() {
    return name
        + (call == null ? " between two operations" : " waits for " + describe(call.operation))
        + (call == null ? "" : ", attempts: " + call.attempts);
  }

  public void start(long delay) {
    sim.queue().after(delay, this::next);
  }

  private void next() {
    if (inSession && session == null && !sim.isHealed()) {
      Command open = new Command.OpenSession(ttlMillis, name);
      begin(call(new Operation.Write(open), null, UNRECORDED));
      return;
    }
    Optional<Operation> operation = plan.apply(this);
    if (operation.isEmpty()) {
      finished = true;
      return;
    }
    begin(called(operation.get()));
  }

  private Call called(Operation operation) {
    if (!(operation instanceof Operation.Write write)) {
      return call(operation, null, record(operation));
    }
    boolean housekeeping = isHousekeeping(write.command());
    Request.Stamp stamp =
        session == null ? null : new Request.Stamp(session, ++sequence, acknowledged);
    return call(operation, stamp, housekeeping ? UNRECORDED : record(operation));
  }

  private Call call(Operation operation, Request.Stamp stamp, long recordedAs) {
    return new Call(operation, stamp, recordedAs, lastRequest + 1);
  }

  private static boolean isHousekeeping(Command command) {
    return !(command instanceof Command.KeyWrite
        || (command instanceof Command.Transact transact && !MultiStepCommands.owns(transact)));
  }

  /**
   * Records an operation's invocations in the history. The invocations get consecutive ids, and the
   * first id is returned.
   */
  private long record(Operation operation) {
    List<Invocation> recorded = recorded(operation);
    long first =
        harness
            .history()
            .invoke(name, home == null ? "" : home.name(), recorded.get(0), sim.queue().now());
    for (Invocation more : recorded.subList(1, recorded.size())) {
      harness.history().invokeWith(first, more);
    }
    return first;
  }

  private static List<Invocation> recorded(Operation operation) {
    return switch (operation) {
      case Operation.Write write -> Payloads.operations(write.command());
      case Operation.StaleRead read ->
          List.of(new Invocation.StaleGet(key(read.query()), read.minRevision()));
      case Operation.LinearizableRead read -> List.of(new Invocation.Get(key(read.query())));
    };
  }

  private static Bytes key(Query query) {
    return Bytes.of(((Query.Get) query).key());
  }

  private void begin(Call next) {
    call = next;
    attempt();
  }

  // Attempts

  private void attempt() {
    Call asked = call;
    asked.attempts++;
    long request = ++lastRequest;
    Computer node = home != null && sim.replicas().contains(home) ? home : sim.anyReplica();
    sim.trace().say("%s -> %s  %s", name, node, describe(asked.operation));
    asked.mayTakeEffect |=
        harness.ask(this, node, new Request(request, asked.operation, asked.stamp, timeoutMillis));
    long timeoutNanos = timeoutMillis * Swarm.MILLI * (5 + random.nextInt(10)) / 10;
    sim.queue()
        .after(
            timeoutNanos,
            () -> {
              if (asked == call && request == lastRequest) {
                asked.mayTakeEffect = true;
                retryOrGiveUp();
              }
            });
  }

  /** Handles a node's response, which may belong to an abandoned request. */
  public void answered(long request, Outcome outcome) {
    if (call == null || request < call.firstRequest) {
      return;
    }
    sim.trace().add(4, request);
    if (sim.trace().isReadable()) {
      sim.trace().say("%s <- %s", name, describe(outcome));
    }
    if (outcome instanceof Outcome.Written written) {
      written(written.result());
    } else if (outcome instanceof Outcome.Answered answered) {
      read((Query.KeyAnswer) answered.answer());
    } else if (outcome instanceof Outcome.Refused refused && refused.reason() == Reason.INVALID) {

      throw new SimulationFailure("valid requests are taken", "%s", refused.detail());
    } else if (outcome.equals(Outcome.Unknown.PREVIOUS_LOST) && call.attempts >= maxAttempts) {
      // Even a healed cluster cannot return a value that it has compacted.
      call.mayTakeEffect = true;
      abort();
    } else if (request == lastRequest) {
      call.mayTakeEffect |= outcome instanceof Outcome.Unknown;
      retryOrGiveUp();
    }
  }

  private void retryOrGiveUp() {
    Call asked = call;
    long given = ++lastRequest; // ignore late refusals of the previous attempt
    if (asked.isRetryable() && (sim.isHealed() || asked.attempts < maxAttempts)) {
      sim.queue()
          .after(
              random.nextLong(30 * Swarm.MILLI),
              () -> {
                if (asked == call && given == lastRequest) {
                  attempt();
                }
              });
    } else {
      abort();
    }
  }

  private void abort() {
    end(call.mayTakeEffect ? new Response.Unknown("gave up") : new Response.Refused("gave up"));
  }

  // Responses

  private void written(Result result) {
    Command command = call.command();
    if (result instanceof Result.SessionOpened opened) {
      session = opened.session();
      sequence = 0;
      acknowledged = 0;
      end(null);
    } else if (result instanceof Result.SessionExpired) {
      session = null;
      end(new Response.Unknown("session expired"));
    } else if (isHousekeeping(command)) {
      acknowledge();
      end(null);
    } else {
      harness.watch().acknowledged(command, result);
      acknowledge();
      if (command instanceof Command.Transact transact) {
        complete(outcomes(transact, result));
      } else {
        end(outcome(command, result));
      }
    }
  }

  /** The outcome of each operation of a transaction. */
  private List<Response> outcomes(Command.Transact transact, Result result) {
    List<Response> outcomes = new ArrayList<>();
    Result.Transacted done = (Result.Transacted) result;
    highestRevision = Math.max(highestRevision, done.revision());
    for (Transaction.Step step : transact.transaction().success()) {
      if (!done.succeeded().get(0)) {
        outcomes.add(
            outcomes.isEmpty()
                ? new Response.ConditionFailed(Response.UNREPORTED)
                : new Response.Refused("the first one's condition failed"));
      } else if (step instanceof Transaction.Delete && done.deleted().get(0) == 0) {
        outcomes.add(new Response.NotFound());
      } else {
        outcomes.add(new Response.Applied(done.revision()));
      }
    }
    return outcomes;
  }

  private void acknowledge() {
    if (call.stamp != null && (acknowledgesAbandoned || acknowledged == sequence - 1)) {
      acknowledged = sequence;
    }
  }

  private Response outcome(Command command, Result result) {
    if (result instanceof Result.Applied applied) {
      highestRevision = Math.max(highestRevision, applied.revision());
      return new Response.Applied(
          applied.revision(),
          command.wantPrevious()
              ? seen(harness.watch().firstResult(applied.revision()).previous())
              : null);
    } else if (result instanceof Result.NotFound) {
      return new Response.NotFound();
    } else if (result instanceof Result.ConditionFailed failed) {
      return new Response.ConditionFailed(failed.modRevision());
    }
    throw new SimulationFailure(
        "sessions apply once", "%s received %s for %s", name, result, Payloads.describe(command));
  }

  private void read(Query.KeyAnswer answer) {
    highestRevision = Math.max(highestRevision, answer.revision());
    end(new Response.Read(seen(answer.found()), answer.revision()));
  }

  private static ObservedKey seen(KeyValue found) {
    return found == null
        ? ObservedKey.ABSENT
        : new ObservedKey(Bytes.of(found.value()), found.modRevision());
  }

  private void end(Response outcome) {
    int recorded = call.recordedAs == UNRECORDED ? 0 : recorded(call.operation).size();
    complete(Collections.nCopies(recorded, outcome));
  }

  private void complete(List<Response> outcomes) {
    long recordedAs = call.recordedAs;
    for (Response outcome : outcomes) {
      harness.history().complete(recordedAs++, outcome, sim.queue().now());
    }
    call = null;
    long pause = sim.isHealed() ? 0 : random.nextLong(2 * sim.swarm().pace());
    sim.queue().after(pause, this::next);
  }

  private static String describe(Operation operation) {
    if (operation instanceof Operation.Write write) {
      return Payloads.describe(write.command());
    }
    return (operation instanceof Operation.StaleRead ? "stale get " : "get ")
        + recorded(operation).get(0).key();
  }

  private static String describe(Outcome outcome) {
    if (outcome instanceof Outcome.Answered answered) {
      Query.KeyAnswer answer = (Query.KeyAnswer) answered.answer();
      return seen(answer.found()) + ", store at " + answer.revision();
    } else if (outcome instanceof Outcome.Written written
        && written.result() instanceof Result.Applied applied) {
      return "revision " + applied.revision() + ", slot " + written.slot();
    }
    return outcome.toString();
  }
}
