package synod.node.peer.channel;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Snapshot;

/** Messages of every kind, with the smallest and the largest numbers that they may hold. */
public final class Messages {
  private static final Ballot LARGE =
      new Ballot(Long.MAX_VALUE, Long.MAX_VALUE, "n".repeat(255), Long.MIN_VALUE);

  private static final Snapshot SNAPSHOT =
      new Snapshot(Long.MAX_VALUE, "f".repeat(64), Long.MAX_VALUE);

  private Messages() {}

  /**
   * @param valueBytes the size of the values in the messages
   */
  public static Stream<Message> ofEveryKind(int valueBytes) {
    byte[] value = new byte[valueBytes];
    Arrays.fill(value, (byte) 0xff);
    Entry largest = new Entry(Long.MAX_VALUE, LARGE, value);
    Entry noOp = new Entry(1, Ballot.NONE, Entry.NO_OP);
    return Stream.of(
        new Message.Prepare(LARGE, Long.MAX_VALUE),
        new Message.Prepare(new Ballot(Long.MAX_VALUE, "n", Long.MIN_VALUE), 1),
        new Message.Promise(LARGE, 1, List.of(), 0, 1),
        new Message.Promise(LARGE, 1, List.of(noOp, largest), Long.MAX_VALUE, Long.MAX_VALUE),
        new Message.Accept(LARGE, Long.MAX_VALUE, value),
        new Message.Accept(LARGE, 1, Entry.NO_OP),
        new Message.Accepted(LARGE, Long.MAX_VALUE),
        new Message.Rejected(LARGE, LARGE),
        new Message.Heartbeat(LARGE, Long.MAX_VALUE),
        new Message.HeartbeatAck(LARGE, Long.MAX_VALUE, LARGE),
        new Message.PreCampaign(Long.MAX_VALUE),
        new Message.PreCampaignReply(Long.MAX_VALUE, true, LARGE),
        new Message.Handover(LARGE),
        new Message.Chosen(LARGE, Long.MAX_VALUE - 1, Long.MAX_VALUE),
        new Message.FetchAccepted(Long.MAX_VALUE),
        new Message.AcceptedEntries(List.of(noOp, largest)),
        new Message.ChosenHere(Long.MAX_VALUE, Ballot.NONE, value),
        new Message.FetchChosen(Long.MAX_VALUE),
        new Message.ChosenValues(Long.MAX_VALUE, new ArrayList<>(Collections.nCopies(3, value))),
        new Message.ChosenValues(1, List.of()),
        new Message.SnapshotOffer(SNAPSHOT),
        new Message.FetchSnapshot(SNAPSHOT, Long.MAX_VALUE, Integer.MAX_VALUE),
        new Message.SnapshotPart(SNAPSHOT, Long.MAX_VALUE, value),
        new Message.SnapshotGone(SNAPSHOT),
        new Message.Durable(Long.MAX_VALUE, 0),
        new Message.Durable(Long.MAX_VALUE, Long.MAX_VALUE),
        new Message.Trimmed(LARGE, Long.MAX_VALUE - 1, Long.MAX_VALUE),
        new Message.InspectLog(LARGE, Long.MAX_VALUE),
        new Message.LogExcerpt(LARGE, 1, List.of(new Entry(1, LARGE, value)), Long.MAX_VALUE, 1),
        new Message.ShareVotes(Long.MAX_VALUE, List.of("n1", "n2")),
        new Message.Voted(LARGE, 1, Long.MAX_VALUE),
        new Message.VotesQuery(Long.MAX_VALUE, Long.MAX_VALUE),
        new Message.LastVote(Long.MAX_VALUE, 1, Long.MAX_VALUE, LARGE),
        new Message.Unasked(Long.MAX_VALUE, LARGE, "n2", Long.MAX_VALUE),
        new Message.ProgressQuery(),
        new Message.ProposerDown(),
        new Message.DiskStalled(),
        new Message.QuorumSpace(Ballot.NONE, true),
        new Message.LearnerPaused(),
        new Message.Progress(Long.MAX_VALUE, Long.MAX_VALUE),
        new Message.LeaderKnown(LARGE),
        new Message.Submit(Long.MAX_VALUE, Long.MAX_VALUE, value),
        new Message.ReadIndexRequest(Long.MAX_VALUE, Long.MAX_VALUE),
        new Message.ReadIndex(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE),
        new Message.NotLeader(Long.MAX_VALUE, Long.MAX_VALUE, LARGE),
        new Message.Unusable(Long.MAX_VALUE, Long.MAX_VALUE, "no number"));
  }
}
