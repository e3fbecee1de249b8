package synod.simulation.rule;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.SimAcceptor;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;

/**
 * Checks that no proposer deposes a leader that is still reachable.
 *
 * <p>A proposer may campaign in only three cases: a phase-1 quorum reported the leader as missing,
 * the leader requested a handover, or the proposer was the leader when its epoch ended.
 *
 * <p>An acceptor may report the leader as missing in only three cases: the acceptor has heard from
 * no leader for the minimum election timeout, it has evidence that the leader is down, or the
 * request comes from the leader's own node.
 */
public final class CampaignsAreGranted implements Watcher {
  private static final String RULE = "campaigns are granted";

  private final long timeoutNanos;
  private final Map<Computer, Question> questions = new HashMap<>();
  private final Map<Computer, Heard> heard = new HashMap<>();

  /**
   * The number of campaigns that each node may start. A campaign may become visible only after the
   * node's next pre-campaign.
   */
  private final Map<Computer, Integer> granted = new HashMap<>();

  private final Set<Ballot> campaigns = new HashSet<>();

  /** The nonces of the pre-campaigns that a quorum has granted. */
  private final Set<Long> counted = new HashSet<>();

  private record Question(long nonce, Set<String> missing) {}

  private record Heard(SimAcceptor instance, String leader, long at) {}

  public CampaignsAreGranted(PaxosSettings settings) {
    this.timeoutNanos = settings.electionTimeoutMin().toNanos();
  }

  @Override
  public void received(SimNode node, Role role, String from, Message message) {
    if (message instanceof Message.PreCampaignReply reply) {
      Question question = questions.get(node);
      if (question != null && reply.nonce() == question.nonce() && reply.missesLeader()) {
        question.missing().add(from);
        count(node, question, node.proposer().orElseThrow().configuration().quorums());
      }
    } else if (message instanceof Message.Handover) {
      granted.merge(node, 1, Integer::sum);
    } else if (role == Role.PROPOSER
        && message instanceof Message.Progress progress
        && progress.configuration() != null) {
      if (node.proposer().orElseThrow().leadsBefore(progress.configuration())) {
        granted.merge(node, 1, Integer::sum);
      }
      if (questions.containsKey(node)) {
        // The new epoch may have a smaller quorum.
        count(node, questions.get(node), progress.configuration().quorums());
      }
    } else if (message instanceof Message.Heartbeat beat && role == Role.ACCEPTOR) {
      SimAcceptor instance = node.acceptor().orElseThrow();
      if (!beat.ballot().isBelow(instance.promised()) && beat.ballot().epoch() >= node.epoch()) {
        heard.put(node, new Heard(instance, from, node.now()));
      }
    } else if (role == Role.ACCEPTOR && heard.containsKey(node)) {
      Heard last = heard.get(node);
      if (message instanceof Message.ProposerDown && from.equals(last.leader())) {
        heard.remove(node);
      } else if (message instanceof Message.Prepare prepare
          && !prepare.ballot().isBelow(last.instance().promised())
          && !from.equals(last.leader())) {
        heard.remove(node); // the candidate may have replaced the leader
      }
    }
  }

  private void count(SimNode node, Question question, Quorums quorums) {
    if (quorums.isPhase1(question.missing()) && counted.add(question.nonce())) {
      granted.merge(node, 1, Integer::sum);
    }
  }

  @Override
  public void returned(SimNode node, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send send
          && send.message() instanceof Message.PreCampaignReply reply) {
        Heard last = heard.get(node);
        boolean hears =
            last != null
                && last.instance() == node.instance(Role.ACCEPTOR)
                && !send.node().equals(last.leader())
                && node.now() - last.at() < timeoutNanos;
        if (hears && reply.missesLeader()) {
          throw new SimulationFailure(RULE, "%s says that it misses a leader that it hears", node);
        }
      }
    }
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.PreCampaign question) {
      Question last = questions.get(from);
      if (last == null || last.nonce() != question.nonce()) {
        questions.put(from, new Question(question.nonce(), new HashSet<>()));
      }
    } else if (send.message() instanceof Message.Prepare prepare
        && campaigns.add(prepare.ballot())
        && granted.merge(from, -1, Integer::sum) < 0) {
      throw new SimulationFailure(
          RULE, "%s prepares %s, and no quorum missed the leader", from, prepare.ballot());
    }
  }
}
