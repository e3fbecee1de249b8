package synod.explore.world;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import synod.paxos.Configuration;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;

/**
 * A small world to explore: acceptors a, b and c, proposers p and q, and the events that may occur.
 * Its simplifications only allow more behaviors, so they cannot hide a violation.
 *
 * <ul>
 *   <li>A message stays in the network. It may never arrive, overtake any other message, or arrive
 *       any number of times, which also covers retransmissions.
 *   <li>A proposer may start a campaign in any state, because clocks only affect timing. Giving up
 *       therefore needs no step of its own. Pre-campaigns and heartbeats prevent no campaign, but
 *       they reveal other ballots and, through the learner, the chosen prefix. So a campaign may
 *       begin at any slot up to the first unchosen slot, and above any round that the other
 *       proposer has used.
 *   <li>A leader receives a command for each of its slots at once, because a later command is
 *       equivalent to a delayed accept.
 *   <li>There are no learners and gateways. The points above cover their messages to proposers.
 * </ul>
 *
 * <p>The numbers of campaigns and slots bound the world. Crashes need a bound only if writes are
 * slow.
 *
 * @param slots the highest slot for which a leader proposes
 * @param campaignsOfP the maximum number of campaigns of p
 * @param acceptorCrashes the maximum number of restarts of all acceptors together, or {@link #ANY}
 * @param proposerCrashes the maximum number of restarts of each proposer, or {@link #ANY}
 */
public record World(
    String name,
    int slots,
    int campaignsOfP,
    int campaignsOfQ,
    int acceptorCrashes,
    int proposerCrashes,
    Set<Option> options) {
  static final int ANY = -1;

  public static final List<String> ACCEPTORS = List.of("a", "b", "c", "d");

  /** The number of acceptors, unless two new acceptors replace two old acceptors. */
  public static final int USUAL_ACCEPTORS = 3;

  public static final List<String> PROPOSERS = List.of("p", "q");

  /** The length of a command that ends epoch 0. */
  static final int CHANGE_BYTES = 4;

  /** Optional features of a world. */
  public enum Option {
    /**
     * A write completes some steps after it starts, and a crash loses all incomplete writes.
     * Without this option writes complete at once. That changes only when replies are sent, since a
     * message whose write is lost is equivalent to a message that never arrived.
     */
    SLOW_WRITES,
    /**
     * Proposers receive refusals, step down, and learn of higher rounds only from refusals. Without
     * this option refusals are lost, so a proposer merely keeps trying for longer.
     */
    REFUSALS,
    /**
     * Leaders receive votes and propose one slot after the other, and their reports of chosen
     * values are checked. Without this option a leader proposes all slots at once. It then has
     * nothing more to send and restarts as a follower, which reduces the number of states.
     */
    VOTES,
    /** A promise comes in parts of one entry each. */
    PARTS,
    /**
     * Acceptors a and b are the first members, and a leader of the first epoch may propose to
     * replace them with b and c. An acceptor's node then enters the next epoch at any time after
     * all slots up to the change are chosen.
     */
    CHANGE,
    /** With {@link #CHANGE}: acceptor c is the only new member. */
    CHANGE_OF_ALL,

    /** With {@link #CHANGE_OF_ALL}: acceptors c and d are the new members. */
    TWO_BY_TWO,
    /**
     * For mutants: checks only the rule that a slot gets one value. A role that detects a broken
     * invariant stops.
     */
    HARM_ONLY
  }

  public static World of(
      String name, int slots, int campaignsOfP, int campaignsOfQ, Option... options) {
    EnumSet<Option> all = EnumSet.noneOf(Option.class);
    all.addAll(List.of(options));
    return new World(name, slots, campaignsOfP, campaignsOfQ, ANY, ANY, all);
  }

  /** The same world with a bounded number of crashes. */
  public World crashes(int ofAcceptors, int ofEachProposer) {
    return new World(name, slots, campaignsOfP, campaignsOfQ, ofAcceptors, ofEachProposer, options);
  }

  /** The same world with one more option. */
  public World with(Option option) {
    EnumSet<Option> more = EnumSet.of(option);
    more.addAll(options);
    return new World(
        name, slots, campaignsOfP, campaignsOfQ, acceptorCrashes, proposerCrashes, more);
  }

  public boolean has(Option option) {
    return options.contains(option);
  }

  /** The number of acceptors, of all epochs together. */
  int acceptors() {
    return has(Option.TWO_BY_TWO) ? ACCEPTORS.size() : USUAL_ACCEPTORS;
  }

  int campaigns(int proposer) {
    return proposer == 0 ? campaignsOfP : campaignsOfQ;
  }

  Configuration configuration() {
    return Configuration.first(
        Quorums.majority(ACCEPTORS.subList(0, has(Option.CHANGE) ? 2 : acceptors())),
        PROPOSERS,
        Set.of());
  }

  /** The configuration of epoch 0 or 1. Epoch 1 may begin after any slot. */
  Configuration configuration(int epoch) {
    return epoch == 0
        ? configuration()
        : new Configuration(
            epoch,
            2,
            Quorums.majority(ACCEPTORS.subList(has(Option.CHANGE_OF_ALL) ? 2 : 1, acceptors())),
            Collections.emptySortedMap(),
            new TreeSet<>(PROPOSERS),
            Collections.emptySortedSet());
  }

  /** How many promises and votes a ballot of this rank needs. */
  public int quorum(int rank) {
    return configuration(Messages.epoch(rank)).quorums().phase1();
  }

  /** A change has one byte more than other commands. */
  public static boolean endsEpoch(byte[] value, long epoch) {
    return epoch == 0 && value.length == CHANGE_BYTES;
  }

  PaxosSettings settings() {
    return new PaxosSettings(
        Duration.ofSeconds(9),
        Duration.ofSeconds(10),
        Duration.ofSeconds(20),
        Duration.ofSeconds(10),
        has(Option.VOTES) ? 1 : slots,
        1,
        has(Option.PARTS) ? 1 : 1 << 20);
  }

  @Override
  public String toString() {
    return "%d slot%s, campaigns %d + %d, crashes of acceptors %s, of each proposer %s%s"
        .formatted(
            slots,
            slots == 1 ? "" : "s",
            campaignsOfP,
            campaignsOfQ,
            number(acceptorCrashes),
            number(proposerCrashes),
            options.isEmpty() ? "" : ", " + options);
  }

  private static String number(int count) {
    return count == ANY ? "any" : Integer.toString(count);
  }
}
