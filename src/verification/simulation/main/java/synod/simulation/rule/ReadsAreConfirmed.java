package synod.simulation.rule;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;

/**
 * Checks that a read index has one of two reasons. Either a leader has chosen that slot for the
 * round. Or the round's own answers show that the acceptors without a later vote intersect every
 * phase-2 quorum of the next slot. A leader may answer for an acceptor if the answers also rule out
 * a higher ballot.
 */
public final class ReadsAreConfirmed implements Watcher {
  private static final String RULE = "reads are confirmed";

  private final Epochs epochs;
  private final Ledger ledger;

  /** What the gateways have received, by nonce. */
  private final Map<Long, Round> rounds = new HashMap<>();

  private record Answer(String acceptor, Message.LastVote vote) {}

  private record Round(List<Answer> answers, List<Message.Unasked> statements, Set<Long> slots) {}

  public ReadsAreConfirmed(Epochs epochs, Ledger ledger) {
    this.epochs = epochs;
    this.ledger = ledger;
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.ReadIndex index && ledger.chosen(index.slot()) == null) {
      throw new SimulationFailure(RULE, "%s sent %s before that slot was chosen", from, index);
    } else if (send.message() instanceof Message.Progress progress
        && progress.configuration() != null) {
      requireTrueQuorums(from, progress.configuration());
    }
  }

  /** Gateways and learners count with the quorums that the learner reports as known. */
  private void requireTrueQuorums(Computer from, Configuration reported) {
    Quorums known = reported.knownQuorums().orElse(null);
    Quorums real = epochs.of(reported.epoch()).quorums();
    if (known != null
        && !(known.acceptors().equals(real.acceptors()) && known.phase2() == real.phase2())) {
      throw new SimulationFailure(RULE, "%s counts with %s", from, reported);
    }
  }

  @Override
  public void received(SimNode node, Role role, String from, Message message) {
    if (message instanceof Message.LastVote vote) {
      round(vote.nonce()).answers.add(new Answer(from, vote));
    } else if (message instanceof Message.Unasked statement) {
      round(statement.nonce()).statements.add(statement);
    } else if (message instanceof Message.ReadIndex index) {
      long nonce = new Message.ReadIndexRequest(index.incarnation(), index.id()).nonce();
      round(nonce).slots.add(index.slot());
    }
  }

  @Override
  public void readConfirmed(SimNode node, Message.ReadIndexRequest request, long index) {
    Round round = round(request.nonce());
    if (!round.slots.contains(index) && !hasQuorum(round, index)) {
      throw new SimulationFailure(RULE, "%s reads at slot %d after %s", node, index, round);
    }
  }

  private boolean hasQuorum(Round round, long index) {
    Configuration next = epochs.deciding(index + 1);
    Quorums quorums = next.quorums();
    List<Answer> answers =
        round.answers.stream().filter(answer -> answer.vote.epoch() == next.epoch()).toList();
    Set<String> mayHaveVoted = new HashSet<>(quorums.acceptors());
    answers.stream()
        .filter(answer -> answer.vote.slot() <= index)
        .forEach(answer -> mayHaveVoted.remove(answer.acceptor));
    for (Message.Unasked statement : round.statements) {
      Set<String> mayHavePromised = new HashSet<>(quorums.acceptors());
      answers.stream()
          .filter(answer -> !answer.vote.promised().isAbove(statement.ballot()))
          .forEach(answer -> mayHavePromised.remove(answer.acceptor));
      if (statement.ballot().epoch() == next.epoch()
          && statement.slot() <= index
          && mayHavePromised.size() < quorums.phase1()) {
        mayHaveVoted.remove(statement.acceptor());
      }
    }
    return mayHaveVoted.size() < quorums.phase2();
  }

  private Round round(long nonce) {
    return rounds.computeIfAbsent(
        nonce, any -> new Round(new ArrayList<>(), new ArrayList<>(), new HashSet<>()));
  }
}
