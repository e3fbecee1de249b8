package synod.actorkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import synod.actorkit.PaxosMessage.Kind;
import synod.model.internal.Command;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.store.log.CommandCodec;
import synod.store.log.EntryCodec;

/** Shows each message to the observers, and delivers it unless a rule applies. Not thread-safe. */
final class TestNetwork {
  /** Takes the messages that match, together with the actions that would deliver them. */
  private record Rule(Predicate<PaxosMessage> matches, Consumer<Runnable> take) {}

  private final List<Consumer<PaxosMessage>> observers = new ArrayList<>();
  private final List<Rule> rules = new ArrayList<>();

  /** Forgets the test's predicates, because the actors terminate on other threads. */
  void close() {
    observers.clear();
    rules.clear();
  }

  void observe(Consumer<PaxosMessage> observer) {
    observers.add(observer);
  }

  /** Adds a rule, and returns the action that removes it. The oldest matching rule applies. */
  Runnable intercept(Predicate<PaxosMessage> matches, Consumer<Runnable> take) {
    Rule rule = new Rule(matches, take);
    rules.add(rule);
    return () -> rules.remove(rule);
  }

  /**
   * Returns whether a message may be delivered now.
   *
   * @param later delivers the message if a rule holds it and then releases it
   */
  boolean admits(String from, String to, Message message, Runnable later) {
    PaxosMessage seen = describe(from, to, message);
    observers.forEach(observer -> observer.accept(seen));
    for (Rule rule : rules) {
      if (rule.matches().test(seen)) {
        rule.take().accept(later);
        return false;
      }
    }
    return true;
  }

  private record Step(Kind kind, Ballot ballot, long slot, List<byte[]> values) {
    Step(Kind kind, Ballot ballot, long slot) {
      this(kind, ballot, slot, List.of());
    }
  }

  private static PaxosMessage describe(String from, String to, Message message) {
    Step step = step(message);
    var ballot = new PaxosMessage.Ballot(step.ballot().round(), step.ballot().proposer());
    return new PaxosMessage(from, to, step.kind(), ballot, step.slot(), writes(step.values()));
  }

  private static Step step(Message message) {
    if (message instanceof Message.Prepare prepare) {
      return new Step(Kind.PREPARE, prepare.ballot(), prepare.from());
    } else if (message instanceof Message.Promise promise) {
      List<byte[]> values = promise.entries().stream().map(Entry::value).toList();
      return new Step(Kind.PROMISE, promise.ballot(), promise.from(), values);
    } else if (message instanceof Message.Accept accept) {
      return new Step(Kind.ACCEPT, accept.ballot(), accept.slot(), List.of(accept.value()));
    } else if (message instanceof Message.Accepted accepted) {
      return new Step(Kind.ACCEPTED, accepted.ballot(), accepted.slot());
    } else if (message instanceof Message.Rejected rejected) {
      return new Step(Kind.REJECTED, rejected.promised(), 0);
    } else if (message instanceof Message.Chosen chosen) {
      return new Step(Kind.CHOSEN, chosen.ballot(), chosen.upTo());
    } else if (message instanceof Message.Heartbeat heartbeat) {
      return new Step(Kind.HEARTBEAT, heartbeat.ballot(), 0);
    }
    return new Step(Kind.OTHER, Ballot.NONE, 0);
  }

  private static Map<String, String> writes(List<byte[]> values) {
    Map<String, String> writes = new TreeMap<>();
    values.stream()
        .filter(value -> !EntryCodec.isNoOp(value))
        .flatMap(value -> EntryCodec.decode(value).batches().stream())
        .map(CommandCodec.Batch::commands)
        .flatMap(List::stream)
        .forEach(sent -> addWrite(sent.command(), writes));
    return Collections.unmodifiableMap(writes);
  }

  private static void addWrite(Command command, Map<String, String> writes) {
    if (command instanceof Command.Authorized authorized) {
      addWrite(authorized.command(), writes);
    } else if (command instanceof Command.Put put) {
      writes.put(new String(put.key(), UTF_8), new String(put.value(), UTF_8));
    }
  }
}
