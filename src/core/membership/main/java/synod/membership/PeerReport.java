package synod.membership;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;

/**
 * The only message of the membership protocol. A node sends its report to every node that connects
 * to it: periodically, and whenever anything other than a slot number changes. The receiver has
 * opened the connection, so it knows at which address the sender really is.
 *
 * @param self the sender, as its own configuration describes it
 * @param incarnation the random ID of the sender's process
 * @param members the cluster that the sender proposes, has agreed to or belongs to, in the latest
 *     epoch that the sender knows; null if the stage is {@link NodeRecord.Stage#EMPTY}
 * @param restoredFrom see {@link NodeRecord#restoredFrom}
 * @param initialQuorumsText the acceptors and quorums with which the sender would form a cluster;
 *     empty if it must not form one
 * @param state the kind of the sender's {@link MemberState}
 * @param repairs see {@link MembershipSettings#repairs}
 * @param endorsed the nodes that the sender's configuration would add or move: see {@link
 *     #endorsement}
 * @param poll the number of the sender's latest poll, which every peer echoes
 * @param echoes what the sender has concluded from the reports of other nodes
 * @param health details for the cluster's health and for admission control, opaque to the core
 * @param observations what the sender has seen of the members' disks and connections
 * @param initialMembers the members of epoch 0 if the sender's learner is still in that epoch
 *     although {@code members} are of a later one; otherwise null
 * @param doubt why the sender's promises need witnesses
 * @param founders the acceptors with which the sender would form a cluster on an empty disk
 */
public record PeerReport(
    Member self,
    long incarnation,
    NodeRecord.Stage stage,
    String disk,
    @Nullable Members members,
    String restoredFrom,
    String initialQuorumsText,
    MemberState.Kind state,
    RoleProgress progress,
    boolean repairs,
    List<String> endorsed,
    long poll,
    List<Echo> echoes,
    byte[] health,
    PeerObservations observations,
    @Nullable Members initialMembers,
    DiskDoubt doubt,
    FounderList founders) {

  /** Maximum number of list elements in a report. */
  private static final int MAX_ELEMENTS = 10_000;

  /**
   * The sender's conclusion from the latest report of one process.
   *
   * @param isCompared whether the sender has compared its log with the log of that process
   * @param fork the slot from which the two logs differ; null if no difference was found
   */
  public record Echo(long incarnation, long poll, boolean isCompared, @Nullable Long fork) {}

  public String name() {
    return self.name();
  }

  /** The sender's cluster; empty if the sender has not joined a cluster that has formed. */
  public Optional<Members> cluster() {
    return stage == NodeRecord.Stage.FORMED ? Optional.ofNullable(members) : Optional.empty();
  }

  /** Whether the sender has joined the cluster with this ID. */
  public boolean isOf(String clusterId) {
    return stage == NodeRecord.Stage.FORMED
        && members != null
        && members.cluster().equals(clusterId);
  }

  Optional<Echo> echoOf(long other) {
    for (Echo echo : echoes) {
      if (echo.incarnation == other) {
        return Optional.of(echo);
      }
    }
    return Optional.empty();
  }

  boolean equalsIgnoringHealth(PeerReport other) {
    return with(disk, poll, echoes, other.health).equals(other);
  }

  PeerReport withPoll(long number, List<Echo> latest) {
    return with(disk, number, latest, health);
  }

  private PeerReport with(String id, long number, List<Echo> latest, byte[] condition) {
    return new PeerReport(
        self,
        incarnation,
        stage,
        id,
        members,
        restoredFrom,
        initialQuorumsText,
        state,
        progress,
        repairs,
        endorsed,
        number,
        latest,
        condition,
        observations,
        initialMembers,
        doubt,
        founders);
  }

  /** Returns the text with which a report endorses a node: {@code NAME@HOST:PORT}. */
  static String endorsement(Member node) {
    return node.name() + "@" + node.address();
  }

  /** The parts whose change is reported at once. */
  List<Object> urgentFields() {
    return Arrays.asList(
        self,
        stage,
        disk,
        members,
        initialQuorumsText,
        state,
        progress.urgentFields(),
        endorsed,
        poll,
        echoes,
        observations.silent(),
        doubt,
        founders);
  }

  /**
   * Encodes this report. Release 3.1 knows no {@link DiskLineage}, so it reads the ID under which
   * the disk votes, and ignores the whole ID at the end.
   */
  public byte[] encode() {
    ByteWriter to = new ByteWriter();
    self.write(to);
    to.varint(incarnation).oneByte(stage.ordinal());
    to.string(members == null ? disk : members.votingId(name(), disk));
    to.optional(members, (out, each) -> each.write(out))
        .string(restoredFrom)
        .string(initialQuorumsText);
    progress.write(to.oneByte(state.ordinal()));
    to.bool(repairs).list(endorsed, ByteWriter::string).varint(poll);
    to.list(
        echoes,
        (out, echo) ->
            out.varint(echo.incarnation)
                .varint(echo.poll)
                .bool(echo.isCompared)
                .optional(echo.fork, ByteWriter::varint));
    observations.write(to.bytes(health));
    to.optional(initialMembers, (out, each) -> each.write(out));
    founders.write(to.oneByte(doubt.ordinal()));
    return to.string(disk).toBytes();
  }

  /**
   * Decodes a report, and ignores any fields that a later release has appended.
   *
   * @throws CodecException if the bytes do not begin with the result of {@link #encode}
   */
  public static PeerReport decode(byte[] bytes) {
    ByteReader from = new ByteReader(bytes, MAX_ELEMENTS);
    PeerReport report = read(from);
    return from.remaining() > 0
        ? report.with(from.string(), report.poll, report.echoes, report.health)
        : report;
  }

  private static PeerReport read(ByteReader from) {
    return new PeerReport(
        Member.read(from),
        from.varint(),
        MembershipCodecs.readEnum(from, NodeRecord.Stage.values()),
        from.string(),
        from.optional(Members::read),
        from.string(),
        from.string(),
        MembershipCodecs.readEnum(from, MemberState.Kind.values()),
        RoleProgress.read(from),
        from.bool(),
        from.list(ByteReader::string),
        from.varint(),
        from.list(
            in -> new Echo(in.varint(), in.varint(), in.bool(), in.optional(ByteReader::varint))),
        from.bytes(),
        PeerObservations.read(from),
        from.optional(Members::read),
        MembershipCodecs.readEnum(from, DiskDoubt.values()),
        FounderList.read(from));
  }
}
