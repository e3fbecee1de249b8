package synod.node.health;

import java.util.List;
import synod.node.message.MembersMessage.Report;
import synod.node.message.NodeCondition;

/** Creates the reports of nodes whose condition is irrelevant to a test. */
public final class Reports {
  static final NodeCondition GOOD =
      new NodeCondition(
          new NodeCondition.Service(true, false, true, "", ""),
          new NodeCondition.Space(false, 1L << 40, 0, 0),
          new NodeCondition.Software("1.0.0", 1),
          List.of(),
          null,
          null);

  private Reports() {}

  public static Report of(
      String disk, long epoch, long applied, boolean isSound, boolean hasVote, long leaderEpoch) {
    return new Report(disk, epoch, applied, isSound, hasVote, leaderEpoch, GOOD);
  }
}
