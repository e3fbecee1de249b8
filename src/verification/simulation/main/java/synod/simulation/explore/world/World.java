package synod.simulation.explore.world;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import synod.paxos.Configuration;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;

/**
 * A small world to explore: acceptors a, b and c, proposers p and q, and the events that may occur.
 * The following simplifications only add behaviors, so they cannot hide a violation.
 *
 * <ul>
 *   <li>A message stays in the network. It may never arrive, overtake any other message, or arrive
 *       any number of times, which also covers retransmissions.
 *   <li>A proposer may start a campaign in any state, because clocks only affect timing. Abandoning
 *       a campaign therefore needs no separate step. Pre-campaigns and heartbeats never prevent a
 *       campaign, but they reveal other ballots and, through the learner, the chosen prefix. So a
 *       campaign may begin at any slot up to the first unchosen slot, and above any round that the
 *       other proposer has used.
 *   <li>A leader receives the commands for all its slots at once, because a later command is
 *       equivalent to a delayed accept.
 *   <li>There are no gateways, and learners only with {@link Option#LEARNERS}. The points above
 *       cover their messages to proposers.
 * </ul>
 *
 * <p>Limits on campaigns and slots keep the world finite. Crashes need a limit only if writes are
 * slow.
 *
 * @param slots the highest slot for which a leader proposes
 * @param campaignsOfP the maximum number of campaigns of p
 * @param acceptorCrashes the maximum total number of acceptor restarts, or {@link #ANY}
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

  /** The number of acceptors in every world except those with {@link Option#TWO_BY_TWO}. */
  public static final int USUAL_ACCEPTORS = 3;

  public static final List<String> PROPOSERS = List.of("p", "q");

  /** The length of a command that ends epoch 0. */
  static final int CHANGE_BYTES = 4;

  /** Optional features of a world. */
  public enum Option {
    /**
     * A write completes several steps after it starts, and a crash loses all incomplete writes.
     * Without this option, writes complete immediately. The option affects only the timing of
     * replies, because losing the write for a message is equivalent to never receiving the message.
     */
    SLOW_WRITES,
    /**
     * Proposers receive refusals and step down in response. Refusals are then their only source of
     * information about other rounds. Without this option, refusals are lost, which merely makes a
     * proposer keep trying for longer.
     */
    REFUSALS,
    /**
     * Leaders receive votes and propose one slot at a time, and the values that they report as
     * chosen are checked. Without this option, a leader proposes values for all slots at once and,
     * having nothing more to send, restarts as a follower. The restart reduces the number of
     * states.
     */
    VOTES,
    /** A promise is sent in parts, each with one entry. */
    PARTS,
    /**
     * Acceptors a and b are the initial members, and a leader of the first epoch may propose to
     * replace them with b and c. An acceptor's node may enter the next epoch at any time after all
     * slots up to the change are chosen.
     */
    CHANGE,
    /**
     * Combined with {@link #CHANGE}, makes acceptor c an initial member too. A new leader can then
     * miss a vote, so that a change competes with votes for later slots.
     */
    CHANGE_OF_THREE,
    /** Combined with {@link #CHANGE}, makes acceptor c the only member of the new epoch. */
    CHANGE_OF_ALL,

    /**
     * Combined with {@link #CHANGE_OF_ALL}, makes acceptors c and d the members of the new epoch.
     */
    TWO_BY_TWO,
    /** Each node runs all roles, including a learner, and reads: see {@link LearningWorld}. */
    LEARNERS,
    /** Combined with {@link #LEARNERS}, all acceptors report their votes, not only a leader's. */
    ALL_REPORT,
    /**
     * Combined with {@link #LEARNERS}, one acceptor seems silent to a leader after that leader's
     * first proposal, and gets no further proposals from it.
     */
    SILENCE,
    /**
     * Combined with {@link #LEARNERS}, one read may go to the first leader, which leaves the last
     * two slots free. The second leader can then get ahead of that read's slot.
     */
    FALLBACK,
    /**
     * Checks only the rule that one value is chosen per slot; used with mutants. A role that
     * detects a broken invariant stops.
     */
    HARM_ONLY
  }

  public static World of(
      String name, int slots, int campaignsOfP, int campaignsOfQ, Option... options) {
    EnumSet<Option> all = EnumSet.noneOf(Option.class);
    all.addAll(List.of(options));
    return new World(name, slots, campaignsOfP, campaignsOfQ, ANY, ANY, all);
  }

  /** Returns a copy of this world with the given limits on crashes. */
  public World crashes(int ofAcceptors, int ofEachProposer) {
    return new World(name, slots, campaignsOfP, campaignsOfQ, ofAcceptors, ofEachProposer, options);
  }

  /** Returns a copy of this world with the given option added. */
  public World with(Option option) {
    EnumSet<Option> more = EnumSet.of(option);
    more.addAll(options);
    return new World(
        name, slots, campaignsOfP, campaignsOfQ, acceptorCrashes, proposerCrashes, more);
  }

  public boolean has(Option option) {
    return options.contains(option);
  }

  /** Returns the total number of acceptors across all epochs. */
  int acceptors() {
    return has(Option.TWO_BY_TWO) ? ACCEPTORS.size() : USUAL_ACCEPTORS;
  }

  int campaigns(int proposer) {
    return proposer == 0 ? campaignsOfP : campaignsOfQ;
  }

  Configuration configuration() {
    int members = has(Option.CHANGE) && !has(Option.CHANGE_OF_THREE) ? 2 : USUAL_ACCEPTORS;
    return Configuration.first(
        Quorums.majority(ACCEPTORS.subList(0, members)), PROPOSERS, Set.of());
  }

  /** The configuration of epoch 0 or 1. Epoch 1 may begin after any slot. */
  Configuration configuration(int epoch) {
    return epoch == 0
        ? configuration()
        : new Configuration(
            epoch,
            2,
            Quorums.majority(ACCEPTORS.subList(has(Option.CHANGE_OF_ALL) ? 2 : 1, acceptors())),
            new TreeSet<>(PROPOSERS),
            new TreeSet<>());
  }

  /** Returns the number of promises or votes that a ballot of the given rank needs. */
  public int quorum(int rank) {
    return configuration(Messages.epoch(rank)).quorums().phase1();
  }

  /**
   * Whether a value ends the given epoch. A membership change is one byte longer than other
   * commands.
   */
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
