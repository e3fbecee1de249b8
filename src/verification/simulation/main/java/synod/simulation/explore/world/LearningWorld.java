package synod.simulation.explore.world;

import static synod.simulation.explore.world.NodeRole.NODES;
import static synod.simulation.explore.world.NodeRole.READER;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.explore.world.RoleTransitionCache.Step;

/**
 * The states of a world with {@link World.Option#LEARNERS}. Nodes a, b and c run all three roles.
 * At the start, a leads and has proposed a write in each slot. At any time, a gateway may read, and
 * either b or c may campaign once. The learner of b counts the reported votes. Two rules are
 * checked: a learner applies only chosen values, and a read index covers every slot that had been
 * applied when the read began.
 *
 * <p>As in every {@link World}, messages stay in the network, and refusals are lost. Further
 * simplifications keep the number of states small:
 *
 * <ul>
 *   <li>Learners are not part of a state. After each step, every learner receives its messages in
 *       every order, and whatever it can apply counts as applied. That is the worst case for both
 *       rules, and it includes a restart of the learner.
 *   <li>A read from a quorum is a {@linkplain ReadCheck check} of each state, in which every leader
 *       vouches for every acceptor. A slower read gets no lower slots or promises from these roles.
 *       It could also hear from a leader that is elected meanwhile, which is not explored.
 *   <li>A proposer's unobservable steps are deferred, as in {@link Successors}.
 * </ul>
 *
 * <p>Crashes of acceptors and proposers, slow writes and repeated promises are left to the other
 * worlds. Learners fetch values from other learners, but not from other acceptors.
 */
public final class LearningWorld {
  /**
   * @param roles the states of the acceptors, followed by those of the proposers
   * @param network every message that has been sent; never modified
   * @param appliedAtRead the highest applied slot when the read went to the leader; -1 until then
   */
  public record State(List<Integer> roles, BitSet network, long appliedAtRead) {}

  /** Receives the successors of a state, each with a description of its step. */
  public interface Sink {
    void next(State state, Supplier<String> step);
  }

  private static final int PROPOSERS = NODES.size();

  private final World world;
  private final Envelopes envelopes = new Envelopes();
  private final List<RoleTransitionCache> acceptors;
  private final List<RoleTransitionCache> proposers;
  private final List<RoleTransitionCache> learners;

  /** For each inbox of a learner, the values that the learner can offer to its peers. */
  private final Map<BitSet, BitSet> offers = new HashMap<>();

  private final ReadCheck reads;

  /** The messages of a read for each node's acceptor, and for each node's proposer. */
  private final int[] queries =
      toEachNode(Role.ACCEPTOR, new Message.VotesQuery(NodeRole.READ.nonce(), Long.MAX_VALUE));

  private final int[] requests = toEachNode(Role.PROPOSER, NodeRole.READ);

  public LearningWorld(World world, Mutant mutant) {
    this.world = world;
    acceptors = onEachNode(node -> new NodeRole.OfAcceptor(node, world, mutant, envelopes));
    proposers = onEachNode(node -> new NodeRole.OfProposer(node, world, mutant, envelopes));
    learners = onEachNode(node -> new NodeRole.OfLearner(node, world, mutant, envelopes));
    reads = new ReadCheck(world, mutant, envelopes);
  }

  private int[] toEachNode(Role role, Message message) {
    return NODES.stream().mapToInt(to -> envelopes.number(READER, to, role, message)).toArray();
  }

  private static List<RoleTransitionCache> onEachNode(Function<String, NodeRole> birth) {
    return NODES.stream()
        .map(node -> new RoleTransitionCache(Integer.MAX_VALUE, () -> birth.apply(node)))
        .toList();
  }

  /** Returns the state in which every acceptor has promised the ballot of a, and a leads. */
  public State first() {
    List<Integer> roles = new ArrayList<>();
    Step campaign = proposers.get(0).step(RoleTransitionCache.ROOT, campaignFrom(1));
    int leader = campaign.to();
    BitSet network = new BitSet();
    for (int node = 0; node < NODES.size(); node++) {
      int prepare = envelopes.inbox(sent(campaign), node, Role.ACCEPTOR).nextSetBit(0);
      Step promised = acceptors.get(node).step(RoleTransitionCache.ROOT, prepare);
      Step counted = proposers.get(0).step(leader, promised.sent()[0]);
      roles.add(promised.to());
      leader = counted.to();
      network.or(sent(counted));
    }
    roles.addAll(List.of(leader, RoleTransitionCache.ROOT, RoleTransitionCache.ROOT));
    return new State(List.copyOf(roles), network, -1);
  }

  /**
   * Generates the successors of a state.
   *
   * @throws RuleBroken if a step from this state breaks a rule
   */
  public void expand(State state, Sink sink) {
    reads.check(repliesToRead(state), applied(state.network()));
    if (world.has(World.Option.FALLBACK) && state.appliedAtRead() < 0) {
      fallBack(state, sink);
    }
    boolean mayCampaign =
        state.roles().stream().skip(PROPOSERS + 1).allMatch(at -> at == RoleTransitionCache.ROOT);
    for (int node = 0; node < NODES.size(); node++) {
      acceptorMoves(state, node, sink);
      int local = state.roles().get(PROPOSERS + node);
      if (local != RoleTransitionCache.ROOT) {
        proposerMoves(state, node, local, () -> "", new BitSet(), sink);
      } else if (mayCampaign) {
        campaigns(state, node, sink);
      }
    }
  }

  private void acceptorMoves(State state, int node, Sink sink) {
    int local = state.roles().get(node);
    for (int message : inbox(state, node, Role.ACCEPTOR)) {
      Step step = checked(acceptors.get(node).step(local, message));
      if (step.to() != local) {
        sink.next(
            after(state, node, step),
            () -> "acceptor " + NODES.get(node) + " takes " + text(message));
      }
    }
  }

  private void campaigns(State state, int node, Sink sink) {
    long last = Math.min(applied(state.network()) + 1, world.slots());
    for (int slot = 1; slot <= last; slot++) {
      int from = slot;
      Step step = checked(proposers.get(node).step(RoleTransitionCache.ROOT, campaignFrom(from)));
      sink.next(
          after(state, PROPOSERS + node, step),
          () -> "proposer " + NODES.get(node) + " campaigns from slot " + from);
    }
  }

  private static int campaignFrom(int slot) {
    return Input.campaign(slot, 0, 0, false);
  }

  /**
   * @param local the proposer's state after its deferred steps
   * @param deferred describes the messages of these steps
   */
  private void proposerMoves(
      State state, int node, int local, Supplier<String> deferred, BitSet seen, Sink sink) {
    seen.set(local);
    for (int message : inbox(state, node, Role.PROPOSER)) {
      Step step = checked(proposers.get(node).step(local, message));
      Supplier<String> taken = () -> deferred.get() + text(message);
      if (!step.isSilent()) {
        sink.next(
            after(state, PROPOSERS + node, step),
            () -> "proposer " + NODES.get(node) + " takes " + taken.get());
      } else if (!seen.get(step.to())) {
        proposerMoves(state, node, step.to(), () -> taken.get() + " and ", seen, sink);
      }
    }
  }

  /** Returns what the acceptors and the leaders would now reply to a read. */
  private List<Integer> repliesToRead(State state) {
    BitSet replies = new BitSet();
    for (int node = 0; node < NODES.size(); node++) {
      replies.or(sent(acceptors.get(node).step(state.roles().get(node), queries[node])));
      Step vouched = proposers.get(node).step(state.roles().get(PROPOSERS + node), requests[node]);
      replies.or(sent(checked(vouched)));
    }
    return envelopes.inbox(replies, NODES.indexOf(READER), Role.GATEWAY).stream().boxed().toList();
  }

  /** The read begins as late as possible, which is when its request arrives. */
  private void fallBack(State state, Sink sink) {
    int request = envelopes.number(READER, NODES.get(0), Role.PROPOSER, NodeRole.FALLBACK);
    Step step = checked(proposers.get(0).step(state.roles().get(PROPOSERS), request));
    State reading = new State(state.roles(), state.network(), applied(state.network()));
    sink.next(after(reading, PROPOSERS, step), () -> "proposer a takes " + text(request));
  }

  private State after(State state, int role, Step step) {
    for (int index : step.claims()) {
      if (index < state.appliedAtRead()) {
        throw new RuleBroken(
            ReadCheck.RULE,
            "a leader gives index %d to a read that began after slot %d was applied",
            index,
            state.appliedAtRead());
      }
    }
    List<Integer> roles = new ArrayList<>(state.roles());
    roles.set(role, step.to());
    BitSet network = sent(step);
    network.or(state.network());
    int known = state.network().cardinality();
    while (network.cardinality() > known) {
      known = network.cardinality();
      for (int node = 0; node < NODES.size(); node++) {
        learn(network, node);
      }
    }
    return new State(List.copyOf(roles), network, state.appliedAtRead());
  }

  /** Adds the values that a learner can apply to the network. */
  private void learn(BitSet network, int node) {
    BitSet inbox = envelopes.inbox(network, node, Role.LEARNER);
    BitSet offered = offers.computeIfAbsent(inbox, any -> inEveryOrder(node, inbox));
    for (int offer = offered.nextSetBit(0); offer >= 0; offer = offered.nextSetBit(offer + 1)) {
      if (!network.get(offer)) {
        checkChosen(network, envelopes.get(offer));
        network.set(offer);
      }
    }
  }

  private BitSet inEveryOrder(int node, BitSet inbox) {
    int[] messages = inbox.stream().toArray();
    BitSet offered = new BitSet();
    BitSet seen = new BitSet();
    List<Integer> reached = new ArrayList<>(List.of(RoleTransitionCache.ROOT));
    for (int i = 0; i < reached.size(); i++) {
      for (int message : messages) {
        Step step = checked(learners.get(node).step(reached.get(i), message));
        for (int offer : step.sent()) {
          offered.set(offer);
        }
        if (!seen.get(step.to())) {
          seen.set(step.to());
          reached.add(step.to());
        }
      }
    }
    return offered;
  }

  private void checkChosen(BitSet network, Envelopes.Envelope offer) {
    Message.ChosenValues applied = (Message.ChosenValues) offer.message();
    Map<Ballot, Integer> votes = new HashMap<>();
    for (int message : network.stream().toArray()) {
      if (envelopes.get(message).message() instanceof Message.AcceptedEntries stored) {
        Entry vote = stored.entries().get(0);
        if (vote.slot() == applied.from() && Arrays.equals(vote.value(), applied.values().get(0))) {
          votes.merge(vote.ballot(), 1, Integer::sum);
        }
      }
    }
    if (votes.values().stream().allMatch(count -> count < NodeRole.MEMBERS.quorums().phase2())) {
      throw new RuleBroken(
          "a learner applies only chosen values",
          "after one more step, %s can apply slot %d with the votes %s",
          offer.from(),
          applied.from(),
          votes);
    }
  }

  /** Returns the highest slot that any learner can have applied. */
  private long applied(BitSet network) {
    long slot = 0;
    for (int at = network.nextSetBit(0); at >= 0; at = network.nextSetBit(at + 1)) {
      if (envelopes.get(at).message() instanceof Message.ChosenValues values) {
        slot = Math.max(slot, values.upTo());
      }
    }
    return slot;
  }

  /** Describes what the learners can apply in the second state, but not in the first. */
  public List<String> learned(State before, State after) {
    return after.network().stream()
        .filter(message -> !before.network().get(message))
        .mapToObj(envelopes::get)
        .filter(sent -> sent.message() instanceof Message.ChosenValues)
        .map(
            sent -> sent.from() + " applies slot " + ((Message.ChosenValues) sent.message()).from())
        .distinct()
        .sorted()
        .toList();
  }

  private int[] inbox(State state, int node, Role role) {
    return envelopes.inbox(state.network(), node, role).stream().toArray();
  }

  private static BitSet sent(Step step) {
    BitSet sent = new BitSet();
    for (int message : step.sent()) {
      sent.set(message);
    }
    return sent;
  }

  private static Step checked(Step step) {
    if (step.broken() != null) {
      throw new RuleBroken("a role keeps its invariants", "%s", step.broken());
    }
    return step;
  }

  private String text(int message) {
    return envelopes.get(message).message() + " from " + envelopes.get(message).from();
  }
}
