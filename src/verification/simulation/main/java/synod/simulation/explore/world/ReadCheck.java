package synod.simulation.explore.world;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.read.QuorumReads;

/**
 * Checks that no replies can end a gateway's read while its replica lacks an applied slot. Any of
 * the replies may be lost.
 */
final class ReadCheck {
  static final String RULE = "a read index covers every applied slot";

  private record Case(List<Integer> replies, long applied) {}

  private final World world;
  private final Mutant mutant;
  private final Envelopes envelopes;
  private final Set<Case> checked = new HashSet<>();

  ReadCheck(World world, Mutant mutant, Envelopes envelopes) {
    this.world = world;
    this.mutant = mutant;
    this.envelopes = envelopes;
  }

  /**
   * Runs a read on every replica that lags behind, with every subset of the replies.
   *
   * @param replies the acceptors' answers and the leaders' statements for {@link NodeRole#READ}
   * @param applied the highest slot that any learner had applied when the read began
   * @throws RuleBroken if such a read ends
   */
  void check(List<Integer> replies, long applied) {
    if (!checked.add(new Case(replies, applied))) {
      return;
    }
    for (int subset = 0; subset < 1 << replies.size(); subset++) {
      List<Envelopes.Envelope> arriving = new ArrayList<>();
      for (int i = 0; i < replies.size(); i++) {
        if ((subset >> i & 1) == 1) {
          arriving.add(envelopes.get(replies.get(i)));
        }
      }
      for (long replica = 0; replica < applied; replica++) {
        if (ends(replica, arriving)) {
          throw new RuleBroken(
              RULE,
              "a read ends at slot %d after slot %d was applied, with %s",
              replica,
              applied,
              arriving.stream().map(reply -> reply.message() + " from " + reply.from()).toList());
        }
      }
    }
  }

  private boolean ends(long replica, List<Envelopes.Envelope> replies) {
    QuorumReads reads = new QuorumReads(NodeRole.READER, world.settings());
    List<Effect.Send> sent = new ArrayList<>();
    reads.progressed(new Message.Progress(replica + 1, replica, NodeRole.MEMBERS), 0, sent);
    reads.start(NodeRole.READ, 0, sent);
    for (Envelopes.Envelope reply : replies) {
      mutant.deliver(
          reply.from(),
          reply.message(),
          Ballot.NONE,
          (from, message) -> {
            if (message instanceof Message.LastVote answer) {
              reads.answered(from, answer, 0, sent);
            } else {
              reads.vouched((Message.Unasked) message, 0, sent);
            }
          });
    }
    return sent.stream().anyMatch(send -> send.message() instanceof Message.ReadIndex);
  }
}
