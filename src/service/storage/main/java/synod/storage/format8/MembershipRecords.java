package synod.storage.format8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/**
 * Copies an encoded membership record field by field, without the fields that format 9 lacks. A
 * witness, which voted but stored no keys, becomes a voter with all roles. The quorums stay the
 * same.
 */
final class MembershipRecords {
  /** The encoded roles of a witness: only an acceptor. */
  private static final long WITNESS = 0b0001;

  private static final long ALL_ROLES = 0b1111;

  /** The old roles of the members that were copied so far. A name's first occurrence counts. */
  private final Map<String, Long> oldRoles = new HashMap<>();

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

  /** Whether the latest epoch in a node's record has it as a current or former witness. */
  static boolean isWitness(byte[] old, String node) {
    MembershipRecords copy = new MembershipRecords(old);
    copy.copyThroughLatestMembers();
    return copy.oldRoles.getOrDefault(node, ALL_ROLES) == WITNESS;
  }

  private byte[] finish() {
    from.end();
    return to.toBytes();
  }

  private void copyThroughLatestMembers() {
    // The stage, the disk, the restored backup and the ignored clusters.
    to.oneByte(from.oneByte()).string(from.string()).string(from.string());
    copyList(() -> to.string(from.string()));
    copyOptional(this::copyEpoch);
  }

  private void copyNodeRecord() {
    copyThroughLatestMembers();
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
    String name = from.string();
    // The host, the peer port and the client port.
    to.string(name).string(from.string()).varint(from.varint()).varint(from.varint());
    from.varint(); // Dropped: a second client port.
    from.bool(); // Dropped: whether that port was configured.
    long roles = from.varint();
    oldRoles.putIfAbsent(name, roles);
    to.varint(roles == WITNESS ? ALL_ROLES : roles);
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
