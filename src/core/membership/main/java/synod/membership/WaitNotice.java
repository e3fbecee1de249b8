package synod.membership;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import synod.paxos.VotingRight;

/**
 * Explains to an operator which absent members a node waits for, although a quorum is running.
 *
 * @param reason the predicate of a sentence whose subject is the node
 * @param remedy sentences without the final period
 */
public record WaitNotice(String reason, String remedy) {
  private static final String RECOVER =
      "see \"Recover from the loss of a majority\" in docs/recovery.md";

  /** Returns what a node with this right waits for, unless the wait ends within seconds. */
  static Optional<WaitNotice> of(StepInputs known, VotingRight right, ChosenPrefixTracker guard) {
    return forSlots(known, guard).or(() -> forCompanions(known, right));
  }

  private static List<String> absent(StepInputs known) {
    return known.latest().nodes().stream()
        .filter(node -> !node.name().equals(known.name()) && !isPresent(known, node))
        .map(Member::name)
        .toList();
  }

  private static boolean isPresent(StepInputs known, Member node) {
    return known
        .verified(node)
        .filter(known::isAnswering)
        .filter(peer -> peer.progress().learns() || peer.progress().accepts())
        .isPresent();
  }

  private static Optional<WaitNotice> forSlots(StepInputs known, ChosenPrefixTracker guard) {
    long chosen = Math.max(guard.upTo(), known.stored().chosenElsewhere());
    if (chosen <= known.progress().applied()) {
      return Optional.empty();
    }
    List<String> absent = absent(known);
    List<Peer> peers = known.ownPeers().stream().filter(known::isAnswering).toList();
    long applied =
        peers.stream()
            .mapToLong(peer -> peer.progress().applied())
            .reduce(known.progress().applied(), Math::max);
    // Only a process that no epoch has named can have lost votes.
    boolean hasRestarted =
        (known.holdsVotes() && !known.isConfirmed())
            || peers.stream().anyMatch(peer -> peer.report.state() == MemberState.Kind.PROVISIONAL);
    long voters =
        Stream.concat(Stream.of(known.name()), peers.stream().map(peer -> peer.report.name()))
            .filter(known.latest()::hasVote)
            .count();
    if (chosen <= applied
        || !hasRestarted
        || absent.isEmpty()
        || voters < known.latest().quorum()) {
      return Optional.empty();
    }
    String holder =
        chosen == guard.upTo() && absent.contains(guard.source())
            ? guard.source()
            : String.join(" or ", absent);
    return Optional.of(
        new WaitNotice(
            String.format(
                Locale.ROOT,
                "waits for slots %s to %s, which %s holds and no reachable member has applied",
                applied + 1,
                chosen,
                holder),
            "If this lasts, a disk was rolled back, and the cluster has stopped rather than lose acknowledged writes. Bring "
                + holder
                + " back. To go on without those writes, "
                + RECOVER));
  }

  private static Optional<WaitNotice> forCompanions(StepInputs known, VotingRight right) {
    if (!(right instanceof VotingRight.Provisional provisional)) {
      return Optional.empty();
    }
    List<String> missing =
        absent(known).stream().filter(provisional.companions()::contains).toList();
    String names =
        String.join(", ", missing.isEmpty() ? hindered(known, provisional.companions()) : missing);
    String help =
        missing.isEmpty()
            ? "Make sure that " + names + " can vote and can reach all members"
            : "Bring " + names + " back";
    if (names.isEmpty()) {
      return Optional.empty();
    } else if (known.stored().isRolledBack()) {
      return Optional.of(
          new WaitNotice(
              "runs on an older copy of its disk, and waits for "
                  + names
                  + ", which may hold writes that the copy lacks",
              help + ". To go on without those writes, " + RECOVER));
    }
    return Optional.of(
            new WaitNotice(
                "has restarted, and waits for "
                    + names
                    + (known.settings().waitsForever()
                        ? " without a deadline"
                        : " for up to " + known.settings().absentMemberWait().toSeconds() + " s"),
                help
                    + ". To go on without "
                    + (missing.isEmpty() ? "waiting" : names)
                    + ", restart "
                    + known.name()
                    + " with synod.absent-member-wait = auto (--absent-member-wait auto). That can lose writes only if a disk was rolled back"))
        .filter(any -> known.settings().waitNanos() > known.settings().silence());
  }

  /**
   * Returns the companions that answer this node, but cannot vote or are cut off from another
   * companion. They hold up an election just as absent ones do.
   */
  private static List<String> hindered(StepInputs known, Set<String> companions) {
    List<Peer> peers =
        known.verifiedPeers().stream()
            .filter(peer -> companions.contains(peer.report.name()))
            .toList();
    List<String> cutOff =
        peers.stream().flatMap(peer -> peer.report.observations().silent().stream()).toList();
    return peers.stream()
        .filter(peer -> !peer.progress().accepts() || cutOff.contains(peer.report.name()))
        .map(peer -> peer.report.name())
        .toList();
  }
}
