package synod.node.peer.channel;

import java.util.List;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Snapshot;

/**
 * A message and the encodings that other releases expect. A round trip cannot show a change of an
 * encoding, because the writer and the reader change together. Before you edit an existing line,
 * read "Compatibility" in CONTRIBUTING.md.
 *
 * @param channelHex the message's bytes on the peer channel, after its role
 * @param json the CBOR that Akka sends, written as JSON with single quotes
 */
public record PinnedMessage(Message message, String channelHex, String json) {
  private static final Ballot BALLOT = new Ballot(1, 2, "n1", 3);
  private static final Ballot OTHER = new Ballot(4, 5, "n2", 6);
  private static final Snapshot SNAPSHOT = new Snapshot(10, "s", 11);
  private static final byte[] VALUE = {(byte) 0xff};
  private static final List<Entry> ENTRIES = List.of(new Entry(12, OTHER, VALUE));

  /** One message of each kind. Its fields all differ, so that an exchange of two fields shows. */
  public static List<PinnedMessage> all() {
    return List.of(
        pin(new Message.Prepare(BALLOT, 7), "01 0102026e3103 07", "['Prepare',[$ballot,7]]"),
        pin(
            new Message.Promise(BALLOT, 7, ENTRIES, 8, 9),
            "02 0102026e3103 07 010c0405026e320601ff 08 09",
            "['Promise',[$ballot,7,[{'slot':12,'ballot':$other,'value':'/w=='}],8,9]]"),
        pin(
            new Message.Accept(BALLOT, 7, VALUE),
            "03 0102026e3103 07 ff",
            "['Accept',[$ballot,7,'/w==']]"),
        pin(new Message.Accepted(BALLOT, 7), "04 0102026e3103 07", "['Accepted',[$ballot,7]]"),
        pin(
            new Message.Trimmed(BALLOT, 7, 8),
            "05 0102026e3103 07 08",
            "['Trimmed',[$ballot,7,8]]"),
        pin(
            new Message.Rejected(BALLOT, OTHER),
            "06 0102026e3103 0405026e3206",
            "['Rejected',[$ballot,$other]]"),
        pin(
            new Message.Heartbeat(BALLOT, 7, 300),
            "07 0102026e3103 07 ac02",
            "['Heartbeat',[$ballot,7,300]]"),
        pin(
            new Message.HeartbeatAck(BALLOT, 7, OTHER, true),
            "08 0102026e3103 07 0405026e3206 01",
            "['HeartbeatAck',[$ballot,7,$other,true]]"),
        pin(new Message.PreCampaign(7), "09 07", "['PreCampaign',[7]]"),
        pin(
            new Message.PreCampaignReply(7, true, BALLOT),
            "0a 07 01 0102026e3103",
            "['PreCampaignReply',[7,true,$ballot]]"),
        pin(new Message.Handover(BALLOT, 7), "0b 0102026e3103 07", "['Handover',[$ballot,7]]"),
        pin(new Message.Chosen(BALLOT, 7, 8), "0c 0102026e3103 07 08", "['Chosen',[$ballot,7,8]]"),
        pin(new Message.FetchAccepted(7), "0d 07", "['FetchAccepted',[7]]"),
        pin(
            new Message.AcceptedEntries(ENTRIES),
            "0e 010c0405026e320601ff",
            "['AcceptedEntries',[[{'slot':12,'ballot':$other,'value':'/w=='}]]]"),
        pin(
            new Message.ChosenHere(7, BALLOT, VALUE),
            "0f 07 0102026e3103 ff",
            "['ChosenHere',[7,$ballot,'/w==']]"),
        pin(new Message.FetchChosen(7), "10 07", "['FetchChosen',[7]]"),
        pin(
            new Message.ChosenValues(7, List.of(VALUE), 8),
            "11 07 0101ff 08",
            "['ChosenValues',[7,['/w=='],8]]"),
        pin(new Message.SnapshotOffer(SNAPSHOT), "12 0a01730b", "['SnapshotOffer',[$snapshot]]"),
        pin(
            new Message.FetchSnapshot(SNAPSHOT, 7, 8),
            "13 0a01730b 07 08",
            "['FetchSnapshot',[$snapshot,7,8]]"),
        pin(
            new Message.SnapshotPart(SNAPSHOT, 7, VALUE),
            "14 0a01730b 07 ff",
            "['SnapshotPart',[$snapshot,7,'/w==']]"),
        pin(new Message.SnapshotGone(SNAPSHOT), "15 0a01730b", "['SnapshotGone',[$snapshot]]"),
        pin(new Message.Durable(7, 8), "16 07 08", "['Durable',[7,8]]"),
        pin(new Message.ProgressQuery(), "17", "['ProgressQuery',[]]"),
        pin(
            new Message.Progress(7, 8),
            "18 07 08",
            "['Progress',{'firstUnchosenSlot':7,'chosenUpTo':8}]"),
        pin(new Message.LeaderKnown(BALLOT), "19 0102026e3103", "['LeaderKnown',[$ballot]]"),
        pin(new Message.Submit(7, 8, VALUE), "1a 07 08 ff", "['Submit',[7,8,'/w==']]"),
        pin(new Message.Unusable(7, 8, "x"), "1b 07 08 0178", "['Unusable',[7,8,'x']]"),
        pin(new Message.ReadIndexRequest(7, 8), "1c 07 08", "['ReadIndexRequest',[7,8]]"),
        pin(new Message.ReadIndex(7, 8, 9), "1d 07 08 09", "['ReadIndex',[7,8,9]]"),
        pin(
            new Message.NotLeader(7, 8, BALLOT),
            "1e 07 08 0102026e3103",
            "['NotLeader',[7,8,$ballot]]"),
        pin(
            new Message.QuorumSpace(BALLOT, true),
            "2b 0102026e3103 01",
            "['QuorumSpace',[$ballot,true]]"),
        pin(new Message.LearnerPaused(), "2c", "['LearnerPaused',[]]"),
        pin(new Message.InspectLog(BALLOT, 7), "32 0102026e3103 07", "['InspectLog',[$ballot,7]]"),
        pin(
            new Message.LogExcerpt(BALLOT, 7, List.of(), 9, 5),
            "33 0102026e3103 07 00 09 05",
            "['LogExcerpt',[$ballot,7,[],9,5]]"),
        pin(new Message.ShareVotes(7, List.of("x")), "2d 07 010178", "['ShareVotes',[7,['x']]]"),
        pin(new Message.Voted(BALLOT, 7, 8), "2e 0102026e3103 07 08", "['Voted',[$ballot,7,8]]"),
        pin(new Message.VotesQuery(7, 8), "2f 07 08", "['VotesQuery',[7,8]]"),
        pin(
            new Message.LastVote(7, 1, 9, BALLOT),
            "30 07 01 09 0102026e3103",
            "['LastVote',[7,1,9,$ballot]]"),
        pin(
            new Message.Unasked(7, BALLOT, "x", 9),
            "31 07 0102026e3103 0178 09",
            "['Unasked',[7,$ballot,'x',9]]"),
        pin(new Message.ProposerDown(), "28", "['ProposerDown',[]]"),
        pin(new Message.DiskStalled(), "29", "['DiskStalled',[]]"));
  }

  private static PinnedMessage pin(Message message, String hex, String json) {
    return new PinnedMessage(
        message,
        hex.replace(" ", ""),
        json.replace("$ballot", "[1,2,'n1',3]")
            .replace("$other", "[4,5,'n2',6]")
            .replace("$snapshot", "{'slot':10,'name':'s','bytes':11}"));
  }
}
