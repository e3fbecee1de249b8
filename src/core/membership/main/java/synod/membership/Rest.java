package synod.membership;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a step of {@link Membership} cannot conclude anything new. That is so if its inputs
 * equal those of the last step, and every rule that depends on the time has had its turn. Times are
 * on the clock of {@link PeerTable#activeNanos}.
 */
final class Rest {
  private final PeerTable table;
  private long newsAt;

  // The inputs of the last step
  private @Nullable LocalState local;
  private int freshPeers;

  Rest(PeerTable table) {
    this.table = table;
  }

  /** Notes something that may start the time of a rule. */
  void disturb() {
    newsAt = table.activeNanos();
  }

  /** Notes the inputs of a step. The core does not read the health, so it starts no time. */
  void stepped(LocalState next, MembershipSettings settings) {
    int fresh = table.fresh(settings).size();
    if (local == null || !next.equalsIgnoringHealth(local) || fresh != freshPeers) {
      disturb();
    }
    local = next;
    freshPeers = fresh;
  }

  /**
   * Notes a report that is about to enter the table, and returns whether it only repeats what an
   * answering peer has said before.
   */
  boolean heard(Address from, PeerReport report, MembershipSettings settings) {
    Peer peer = table.at(from).orElse(null);
    if (peer == null
        || !peer.isConnected
        || !table.isFresh(peer, settings)
        || !report.equalsIgnoringHealth(peer.report)) {
      disturb();
      return false;
    }
    return Arrays.equals(report.health(), peer.report.health());
  }

  /**
   * Whether all rules have had their turn. After the startup check, the longest ones wait for two
   * silences or for a probation, by reports that may be a silence old.
   */
  boolean hasBegun(MembershipSettings settings) {
    return table.activeNanos() - newsAt > 3 * settings.suspectTimeout() + Coordinator.PROBATION
        && table.fresh(settings).size() == freshPeers;
  }

  /** Whether the last step had this local state. */
  boolean knows(LocalState next) {
    return local != null
        && next.equalsIgnoringHealth(local)
        && Arrays.equals(next.health(), local.health());
  }
}
