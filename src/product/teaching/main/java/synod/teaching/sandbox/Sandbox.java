package synod.teaching.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;

/**
 * Executes a schedule in memory with three acceptors and two proposers. At the end, a third
 * proposer that obeys every rule reads the log from all acceptors. A write that is missing from
 * this log is considered lost.
 */
final class Sandbox {
  static final PaxosSettings SETTINGS = settings(Integer.MAX_VALUE);

  private static final String READER = "r";

  private final @Nullable Rule broken;
  private final Map<String, SandboxAcceptor> acceptors = new TreeMap<>();
  private final Map<String, SandboxProposer> proposers = new TreeMap<>();
  private final List<String> lines = new ArrayList<>();
  private final List<String> acknowledged = new ArrayList<>();
  private int writes;

  /**
   * The result of running a schedule.
   *
   * @param story the human-readable trace, line by line
   * @param log the final values of the log, in slot order
   * @param lost the acknowledged writes that are missing from the log
   * @param acceptors the acceptors' durable state after the last step
   */
  record Outcome(
      List<String> story,
      List<String> log,
      List<String> acknowledged,
      List<String> lost,
      List<Disk> acceptors) {}

  /**
   * An acceptor's durable state.
   *
   * @param promised the promised ballot, or null if the acceptor has made no promise
   */
  record Disk(String name, @Nullable String promised, List<Vote> votes) {}

  /** An accepted value. */
  record Vote(long slot, String ballot, String value) {}

  /**
   * A quorum system in which a single acceptor forms a quorum. The production class rejects such a
   * configuration.
   */
  private static final class OneIsEnough extends Quorums {
    OneIsEnough() {
      super(Step.ACCEPTORS, 2, 2);
    }

    @Override
    public boolean isPhase1(Set<String> votes) {
      return !votes.isEmpty();
    }

    @Override
    public boolean isPhase2(Set<String> votes) {
      return !votes.isEmpty();
    }
  }

  private Sandbox(@Nullable Rule broken) {
    this.broken = broken;
    Configuration configuration =
        configuration(
            broken == Rule.MAJORITY ? new OneIsEnough() : Quorums.majority(Step.ACCEPTORS));
    Step.ACCEPTORS.forEach(
        name -> acceptors.put(name, new SandboxAcceptor(name, configuration, broken)));
    Step.PROPOSERS.forEach(name -> proposers.put(name, new SandboxProposer(name, configuration)));
  }

  static PaxosSettings settings(int pipelineDepth) {
    return new PaxosSettings(
        Duration.ofSeconds(1),
        Duration.ofSeconds(10),
        Duration.ofSeconds(20),
        Duration.ofSeconds(5),
        pipelineDepth,
        1,
        Integer.MAX_VALUE);
  }

  private static Configuration configuration(Quorums quorums) {
    List<String> all = new ArrayList<>(Step.PROPOSERS);
    all.add(READER);
    return Configuration.first(quorums, all, List.of());
  }

  /** Runs a schedule with one rule broken, or with all rules obeyed if {@code broken} is null. */
  static Outcome play(List<Step> schedule, @Nullable Rule broken) {
    Sandbox sandbox = new Sandbox(broken);
    for (Step step : schedule) {
      sandbox.lines.add(step.toString());
      sandbox.take(step);
    }
    return sandbox.end();
  }

  private void take(Step step) {
    switch (step.kind()) {
      case LEADS -> {
        SandboxProposer proposer = requireNonNull(proposers.get(step.who()));
        lead(proposer, step.reached());
        if (!proposer.leads()) {
          narrate(proposer.name() + " doesn't lead: no quorum has promised");
        }
      }
      case WRITES -> write(requireNonNull(proposers.get(step.who())), step.reached());
      case RESTARTS -> {
        SandboxAcceptor acceptor = acceptor(step.who());
        String verb = broken == Rule.MEMORY ? " has forgotten: " : " reads from its disk: ";
        narrate(step.who() + verb + known(acceptor));
        acceptor.restart();
      }
      case WIPED -> {
        SandboxAcceptor acceptor = acceptor(step.who());
        narrate(step.who() + " has lost its disk, and with it: " + known(acceptor));
        acceptor.wipe();
        narrate(
            step.who()
                + (acceptor.hasVote()
                    ? " votes again as if nothing had happened"
                    : " doesn't vote until a quorum of the others has admitted its new disk"));
      }
    }
  }

  private SandboxAcceptor acceptor(String name) {
    return requireNonNull(acceptors.get(name));
  }

  private static String known(SandboxAcceptor acceptor) {
    if (acceptor.promised().equals(Ballot.NONE)) {
      return "nothing, as it hasn't promised or accepted anything yet";
    }
    return "promised " + acceptor.promised() + "; accepted " + text(acceptor.accepted());
  }

  private void lead(SandboxProposer proposer, List<String> reached) {
    proposer.campaign(
        reached.stream()
            .map(name -> acceptor(name).highest())
            .max(Ballot::compareTo)
            .orElse(Ballot.NONE));
    exchange(proposer, reached);
  }

  private void write(SandboxProposer proposer, List<String> reached) {
    String write = "w" + ++writes;
    if (!proposer.leads()) {
      narrate(proposer.name() + " doesn't lead, so it rejects " + write);
      return;
    }
    proposer.submit(write);
    exchange(proposer, reached);
    if (proposer.log().contains(write)) {
      acknowledged.add(write);
      narrate(
          "a quorum accepted %s: it is chosen, and the write is acknowledged to the client"
              .formatted(write));
    } else if (proposer.knowsToBeChosen(write)) {
      narrate(write + " is chosen, but a slot before it isn't: the client has to wait");
    } else {
      narrate(write + " is not chosen: the client gets no answer");
    }
  }

  /** Delivers requests and responses until the proposer sends no more messages. */
  private void exchange(SandboxProposer proposer, List<String> reached) {
    boolean led = proposer.leads();
    List<Effect.Send> sent = proposer.takeSent(Message.Prepare.class, Message.Accept.class);
    while (!sent.isEmpty()) {
      String asks = proposer.name() + " asks " + String.join(", ", reached) + ": ";
      sent.stream().map(send -> asks + question(send.message())).distinct().forEach(this::narrate);
      Map<String, List<Message.ForProposer>> answers = new TreeMap<>();
      for (Effect.Send send : sent) {
        if (send instanceof Effect.ToAcceptor request
            && reached.contains(send.node())
            && acceptor(send.node()).hasVote()) {
          answers
              .computeIfAbsent(send.node(), any -> new ArrayList<>())
              .addAll(acceptor(send.node()).receive(proposer.name(), request.message()));
        }
      }
      narrate(answers);
      answers.forEach(
          (name, all) -> all.forEach(answer -> proposer.receive(name, asHeard(proposer, answer))));
      if (!led && proposer.leads()) {
        narrate(proposer.name() + " leads");
        led = true;
      }
      sent = proposer.takeSent(Message.Prepare.class, Message.Accept.class);
    }
  }

  /**
   * Removes the accepted values from a promise if the broken rule makes the proposer ignore them.
   */
  private Message.ForProposer asHeard(SandboxProposer proposer, Message.ForProposer answer) {
    return broken == Rule.VALUE
            && !proposer.name().equals(READER)
            && answer instanceof Message.Promise promise
        ? new Message.Promise(promise.ballot(), promise.from(), List.of(), 0, 1)
        : answer;
  }

  private void narrate(Map<String, List<Message.ForProposer>> answers) {
    Map<String, List<String>> byText = new LinkedHashMap<>();
    answers.forEach(
        (name, all) ->
            all.stream()
                .map(Sandbox::answer)
                .distinct()
                .forEach(text -> byText.computeIfAbsent(text, any -> new ArrayList<>()).add(name)));
    byText.forEach((text, names) -> narrate(String.join(", ", names) + ": " + text));
  }

  private void narrate(String line) {
    lines.add("  " + line);
  }

  private static String question(Message message) {
    if (message instanceof Message.Accept accept) {
      return "accept " + text(new Entry(accept.slot(), accept.ballot(), accept.value()));
    }
    return "promise " + ((Message.Prepare) message).ballot() + ", and what have you accepted?";
  }

  private static String answer(Message message) {
    if (message instanceof Message.Promise promise) {
      return "promised; accepted so far: " + text(promise.entries());
    } else if (message instanceof Message.Rejected rejected) {
      return "no, I have promised " + rejected.promised();
    }
    return "accepted";
  }

  private static String text(List<Entry> entries) {
    return entries.isEmpty()
        ? "nothing"
        : entries.stream().map(Sandbox::text).collect(Collectors.joining(", "));
  }

  private static String text(Entry entry) {
    return vote(entry).value() + " in slot " + entry.slot() + " at " + entry.ballot();
  }

  private static String text(String value) {
    return value.isEmpty() ? "a no-op" : value;
  }

  private Outcome end() {
    int all = Step.ACCEPTORS.size();
    SandboxProposer reader =
        new SandboxProposer(READER, configuration(new Quorums(Step.ACCEPTORS, all, 1)));
    List<String> story = List.copyOf(lines);
    List<Disk> disks = Step.ACCEPTORS.stream().map(this::disk).toList();
    acceptors.values().forEach(SandboxAcceptor::admit);
    lead(reader, Step.ACCEPTORS);
    List<String> lost = new ArrayList<>(acknowledged);
    lost.removeAll(reader.log());
    return new Outcome(
        story, reader.log().stream().map(Sandbox::text).toList(), acknowledged, lost, disks);
  }

  private Disk disk(String name) {
    SandboxAcceptor acceptor = acceptor(name);
    return new Disk(
        name,
        acceptor.promised().equals(Ballot.NONE) ? null : acceptor.promised().toString(),
        acceptor.accepted().stream().map(Sandbox::vote).toList());
  }

  private static Vote vote(Entry entry) {
    return new Vote(
        entry.slot(), entry.ballot().toString(), text(new String(entry.value(), UTF_8)));
  }
}
