package synod.storage.format8;

import java.util.List;
import java.util.Set;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.membership.Member;
import synod.paxos.Role;

/** Copies an encoded membership record field by field, without the fields that format 9 lacks. */
final class MembershipRecords {
  private final ByteReader from;
  private final ByteWriter to = new ByteWriter();

  private MembershipRecords(byte[] old) {
    from = new ByteReader(old);
  }

  /** Converts a {@link synod.membership.NodeRecord}. */
  static byte[] nodeRecord(byte[] old) {
    MembershipRecords copy = new MembershipRecords(old);
    copy.copyNodeRecord();
    return copy.finish();
  }

  /** Converts the members of an epoch, as the log and the state hold them. */
  static byte[] members(byte[] old) {
    MembershipRecords copy = new MembershipRecords(old);
    copy.copyMembers();
    return copy.finish();
  }

  /** Whether a member has only an acceptor, which format 9 does not allow. */
  static boolean isWitness(Member member) {
    return member.roles().equals(Set.of(Role.ACCEPTOR));
  }

  private byte[] finish() {
    from.end();
    return to.toBytes();
  }

  private void copyNodeRecord() {
    // The stage, the disk, the restored backup and the ignored clusters.
    to.oneByte(from.oneByte()).string(from.string()).string(from.string());
    copyList(() -> to.string(from.string()));
    copyOptional(this::copyEpoch); // The latest members.
    copyOptional(this::copyEpoch); // The initial members.
    from.varint(); // Dropped: a slot.
    copyOptional(this::copyClaim);
    copyOptional(() -> to.varint(from.varint())); // The fork.
  }

  private void copyClaim() {
    to.bool(from.bool());
    copyEpoch();
  }

  private void copyEpoch() {
    to.varint(from.varint()).varint(from.varint());
    copyMembers();
  }

  private void copyMembers() {
    // The cluster, the restored backup and the last epoch that changed the list.
    to.string(from.string()).string(from.string()).varint(from.varint());
    copyList(this::copyMember); // The current members.
    copyList(this::copyMember); // The former members.
    to.varint(from.varint()).varint(from.varint()); // The quorums.
    copyList(this::copyVoterDisk);
    copyList(() -> to.string(from.string()).string(from.string())); // The placeholder names.
    // Dropped: a list of lost writes.
    from.list(in -> List.of(in.string(), in.string(), in.varint(), in.bool()));
  }

  private void copyMember() {
    // The name, the host, the peer port and the client port.
    to.string(from.string()).string(from.string()).varint(from.varint()).varint(from.varint());
    from.varint(); // Dropped: a second client port.
    from.bool(); // Dropped: whether that port was configured.
    to.varint(from.varint()); // The roles.
  }

  private void copyVoterDisk() {
    to.string(from.string()).string(from.string());
    from.varint(); // Dropped: the voter's process.
  }

  private void copyList(Runnable element) {
    int count = from.intVarint();
    to.varint(count);
    for (int i = 0; i < count; i++) {
      element.run();
    }
  }

  private void copyOptional(Runnable value) {
    boolean isPresent = from.bool();
    to.bool(isPresent);
    if (isPresent) {
      value.run();
    }
  }
}
