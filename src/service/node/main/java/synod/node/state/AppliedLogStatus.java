package synod.node.state;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.store.Epoch;
import synod.store.LeaderHistory;

/**
 * What the learner publishes for the membership protocol.
 *
 * @param reached the latest epoch before which the learner has durably applied every slot
 * @param leaderHistory that of the applied log; null until the learner has replayed the log once
 * @param damage why the learner's replica must not serve, if the learner has found a reason
 */
public record AppliedLogStatus(
    Epoch reached, @Nullable LeaderHistory leaderHistory, Optional<String> damage) {
  /** The position until the node's storage has been opened. */
  public static final AppliedLogStatus INITIAL =
      new AppliedLogStatus(Epoch.FIRST, null, Optional.empty());

  /** Returns the position in an epoch, unless a later one has been reached. */
  public AppliedLogStatus reaching(Epoch epoch) {
    return epoch.number() > reached.number()
        ? new AppliedLogStatus(epoch, leaderHistory, damage)
        : this;
  }

  public AppliedLogStatus withLeaderHistory(LeaderHistory applied) {
    return new AppliedLogStatus(reached, applied, damage);
  }

  public AppliedLogStatus withDamage(String reason) {
    return new AppliedLogStatus(reached, leaderHistory, Optional.of(reason));
  }
}
