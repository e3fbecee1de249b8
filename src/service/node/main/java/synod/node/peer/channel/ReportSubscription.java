package synod.node.peer.channel;

import synod.membership.Address;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/**
 * The first frame of a connection on which the node that opened it receives {@link Frame#REPORT}s.
 * Unlike a {@link Hello}, it names no node, so it works between nodes that do not know each other.
 *
 * @param fingerprint the hash of the configuration that all nodes must share
 * @param from the address at which the sender says it can be reached
 * @param callsBack whether the sender has connected only because the receiver did
 */
record ReportSubscription(String fingerprint, Address from, boolean callsBack) {
  byte[] toBytes() {
    ByteWriter to =
        ProtocolRange.SUPPORTED.write(new ByteWriter().oneByte(Frame.REPORT_SUBSCRIPTION));
    from.write(to.string(fingerprint));
    return to.bool(callsBack).toBytes();
  }

  /** Reads a subscription whose frame kind and protocol range have already been consumed. */
  static ReportSubscription read(ByteReader from) {
    return new ReportSubscription(from.string(), Address.read(from), from.bool());
  }
}
