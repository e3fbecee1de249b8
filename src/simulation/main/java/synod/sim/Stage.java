package synod.sim;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import synod.model.internal.Command;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.ValueInspector;
import synod.paxos.VotingRight;
import synod.paxos.acceptor.Acceptor;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.paxos.proposer.Proposer;
import synod.sim.mutant.Mutant;
import synod.store.log.CommandCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/**
 * Scripted proposers and acceptors, for scenarios that random schedules find too rarely. Each step
 * names the acceptors that receive its messages; all other messages are lost. The value {@code end
 * 0} ends epoch 0.
 */
final class Stage {
  private static final PaxosSettings SETTINGS =
      new PaxosSettings(
          Duration.ofSeconds(1),
          Duration.ofSeconds(10),
          Duration.ofSeconds(20),
          Duration.ofSeconds(10),
          10,
          1,
          1 << 20);

  private static final String END = "end 0";
  private static final Set<String> PROPOSERS = Set.of("a", "b", "c", "d", "e");

  private final Map<String, Acceptor> acceptors = new HashMap<>();
  private final Map<String, MemoryAcceptorLog> disks = new HashMap<>();
  private final Map<String, Proposer> proposers = new HashMap<>();

  /** What each proposer has proposed, by slot. */
  private final Map<String, Map<Long, Message.Accept>> proposed = new HashMap<>();

  /** For each slot, maps each proposal to the acceptors that have accepted it. */
  private final Map<Long, Map<Message.Accept, Set<String>>> votes = new HashMap<>();

  private final List<Configuration> epochs = new ArrayList<>();
  private final List<Long> readIndexes = new ArrayList<>();
  private Mutant mutant = Mutant.NONE;
  private ValueInspector knownToProposers = EntryCodec::endsEpoch;
  private long submissions;

  /**
   * @param members the members of epoch 0
   */
  Stage(String... members) {
    Quorums quorums = Quorums.majority(List.of(members));
    epochs.add(Configuration.first(quorums, PROPOSERS, Set.of()));
  }

  /** Passes the proposers' incoming messages through a mutant. */
  Stage with(Mutant mistake) {
    mutant = mistake;
    return this;
  }

  /** Makes the proposers unaware that a value can end an epoch. */
  Stage withIgnorantProposers() {
    knownToProposers = (value, epoch) -> false;
    return this;
  }

  /**
   * Makes the proposers preserve primary order (see {@link synod.sim.rule.PrimaryOrder}), as
   * production proposers do.
   */
  Stage inPrimaryOrder() {
    knownToProposers = ValueInspector.inPrimaryOrder(knownToProposers);
    return this;
  }

  /** Defines the members of the next epoch. */
  void nextEpoch(long from, String... members) {
    Quorums quorums = Quorums.majority(List.of(members));

    epochs.add(
        new Configuration(
            epochs.size(),
            from,
            quorums,
            new TreeSet<>(PROPOSERS),
            new TreeSet<>(),
            new TreeSet<>()));
  }

  /** Makes a node enter an epoch. */
  void enters(String name, int epoch) {
    acceptor(name).enter(epochs.get(epoch), VotingRight.FULL);
  }

  /** Replaces a node's disk with an empty one. */
  void loseDisk(String name) {
    acceptors.remove(name);
    disks.remove(name);
  }

  /** Informs a proposer of a round, so that its next campaign uses a round above the given one. */
  void hearsOfRound(String name, long round) {
    Ballot heard = new Ballot(round, "x", 0);
    proposer(name).receive("x", new Message.PreCampaignReply(-1, true, heard), 0);
  }

  /** Makes a node start a campaign in its current epoch, beginning at its first unchosen slot. */
  void campaigns(String name, int epoch, long from, String... promisedBy) {
    Proposer proposer = proposer(name);
    proposer.receive(name, new Message.Progress(from, 0, epochs.get(epoch)), 0);
    Message handover = new Message.Handover(proposer.leader(), epoch);
    for (Effect effect : proposer.receive("x", handover, 0)) {
      if (effect instanceof Effect.Persist write) {
        proposer.persisted(write.id());
        write.release().forEach(released -> hear(name, released, Set.of(promisedBy)));
      }
    }
  }

  boolean leads(String name) {
    return proposer(name).phase() == Proposer.Phase.LEADING;
  }

  void proposes(String name, String... values) {
    for (String value : values) {
      proposer(name).receive("client", new Message.Submit(0, ++submissions, bytes(value)), 0);
    }
    follow(name, proposer(name).flush(0));
  }

  /** Delivers a proposer's accept message for a slot to the given acceptors. */
  void accept(String proposer, long slot, String... acceptedBy) {
    for (String acceptor : acceptedBy) {
      ask(proposer, acceptor, proposed.get(proposer).get(slot));
    }
  }

  /**
   * Requests a read index from a leader, lets the given acceptors reply, and returns the leader's
   * responses.
   */
  List<Long> readIndex(String leader, String... heardBy) {
    proposer(leader).receive("client", new Message.ReadIndexRequest(0, 1), 0);
    for (Effect effect : proposer(leader).flush(0)) {
      hear(leader, effect, Set.of(heardBy));
    }
    return List.copyOf(readIndexes);
  }

  /**
   * Returns the values chosen at a slot. A vote counts only if its acceptor is a member in the
   * ballot's epoch.
   */
  Set<String> chosen(long slot) {
    Set<String> chosen = new HashSet<>();
    votes
        .getOrDefault(slot, Map.of())
        .forEach(
            (accept, by) -> {
              if (epochs.get((int) accept.ballot().epoch()).quorums().isPhase2(by)) {
                chosen.add(text(accept.value()));
              }
            });
    return chosen;
  }

  private void hear(String proposer, Effect effect, Set<String> heardBy) {
    if (effect instanceof Effect.Send send && heardBy.contains(send.node())) {
      ask(proposer, send.node(), send.message());
    }
  }

  private void ask(String proposer, String name, Message question) {
    for (Effect effect : acceptor(name).receive(proposer, question, 0)) {
      if (effect instanceof Effect.Persist write) {
        disks.get(name).write(write.records());
        acceptor(name).persisted(write.id());
        write.release().forEach(released -> answer(proposer, name, question, released));
      } else {
        answer(proposer, name, question, effect);
      }
    }
  }

  private void answer(String proposer, String acceptor, Message question, Effect effect) {
    if (!(effect instanceof Effect.Send send)
        || !send.node().equals(proposer)
        || send.role() == Role.LEARNER) {
      return;
    }
    if (Message.Provisional.unwrap(send.message()) instanceof Message.Accepted vote) {
      votes
          .computeIfAbsent(vote.slot(), any -> new HashMap<>())
          .computeIfAbsent((Message.Accept) question, any -> new HashSet<>())
          .add(acceptor);
    }
    BiConsumer<String, Message> core =
        (from, message) -> follow(proposer, proposer(proposer).receive(from, message, 0));
    mutant.deliver(null, send.role(), acceptor, send.message(), core);
  }

  private void follow(String proposer, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send send && send.message() instanceof Message.Accept accept) {
        proposed
            .computeIfAbsent(proposer, any -> new HashMap<>())
            .putIfAbsent(accept.slot(), accept);
      } else if (effect instanceof Effect.Send send
          && send.message() instanceof Message.ReadIndex index) {
        readIndexes.add(index.slot());
      }
    }
  }

  private Acceptor acceptor(String name) {
    return acceptors.computeIfAbsent(
        name,
        any -> {
          MemoryAcceptorLog disk = disks.computeIfAbsent(name, none -> new MemoryAcceptorLog());
          return new Acceptor(name, SETTINGS, disk, 0);
        });
  }

  private Proposer proposer(String name) {
    return proposers.computeIfAbsent(
        name,
        any ->
            new Proposer(
                name,
                0,
                0,
                epochs.get(0),
                SETTINGS,
                () -> batch -> batch.get(0),
                knownToProposers,
                bound -> 0,
                0));
  }

  private static byte[] bytes(String value) {
    if (!value.equals(END)) {
      return value.getBytes(StandardCharsets.UTF_8);
    }
    Command change = new Command.Configure(0, new byte[0]);
    SessionCommand sent = new SessionCommand(0, null, 0, 0, change);
    return EntryCodec.encode(0, List.of(CommandCodec.encode(0, "n1", List.of(sent))));
  }

  private static String text(byte[] value) {
    return EntryCodec.endsEpoch(value, 0) ? END : new String(value, StandardCharsets.UTF_8);
  }
}
