package synod.simulation.explore.world;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.agrona.collections.Long2ObjectHashMap;
import synod.paxos.InvariantViolation;

/**
 * The known states of one role and the transitions between them. Each transition is computed once
 * by the core and then cached. A core cannot be copied, so a state is restored by replaying its
 * inputs on a new instance of the role.
 */
public final class RoleTransitionCache {
  static final int ROOT = 0;

  /** The maximum number of distinct role states that the packed representation can encode. */
  private final int limit;

  private final Supplier<? extends LocalRole> birth;
  private final Map<ByteBuffer, Integer> numbers = new HashMap<>();
  private final List<ReachedState> states = new ArrayList<>();
  private final Long2ObjectHashMap<Step> steps = new Long2ObjectHashMap<>();

  /**
   * Maps each state to its equivalent with permuted acceptor names. Indexed by position in {@link
   * AcceptorPermutation#ALL}, then by state id.
   */
  private final List<List<Integer>> renamed = new ArrayList<>();

  private final Long2ObjectHashMap<Boolean> blind = new Long2ObjectHashMap<>();

  /**
   * A state of a role.
   *
   * @param before the predecessor from which this state was first reached
   */
  record ReachedState(
      int before, int input, int rank, boolean preparing, boolean writing, long used) {}

  /**
   * The result of applying an input to a state.
   *
   * @param to the next state
   * @param receivers the receiver of each message sent
   * @param broken the rule that this step breaks, or null if it breaks none
   */
  public record Step(
      int to, int[] receivers, int[] sent, int[] votes, int[] claims, String broken) {
    boolean isSilent() {
      return sent.length == 0 && votes.length == 0 && claims.length == 0 && broken == null;
    }
  }

  RoleTransitionCache(int limit, Supplier<? extends LocalRole> birth) {
    this.limit = limit;
    this.birth = birth;
    AcceptorPermutation.ALL.forEach(any -> renamed.add(new ArrayList<>()));
    number(birth.get(), ROOT, 0);
  }

  ReachedState state(int number) {
    return states.get(number);
  }

  public int size() {
    return states.size();
  }

  public Step step(int state, int input) {
    long key = (long) state << 32 | (input & 0xffffffffL);
    Step known = steps.get(key);
    if (known == null) {
      known = run(state, input);
      steps.put(key, known);
    }
    return known;
  }

  private Step run(int state, int input) {
    LocalRole role = at(state);
    try {
      LocalRole.Outcome outcome = role.take(input);
      return new Step(
          number(role, state, input),
          ints(outcome.receivers),
          ints(outcome.sent),
          ints(outcome.votes),
          ints(outcome.claims),
          null);
    } catch (RuleBroken | InvariantViolation e) {
      int[] none = {};
      String rule = e instanceof RuleBroken ? "" : "Invariant.check never stops a role: ";
      return new Step(state, none, none, none, none, rule + e.getMessage());
    }
  }

  private LocalRole at(int state) {
    Deque<Integer> inputs = new ArrayDeque<>();
    for (int at = state; at != ROOT; at = states.get(at).before()) {
      inputs.push(states.get(at).input());
    }
    LocalRole role = birth.get();
    inputs.forEach(role::take);
    return role;
  }

  private int number(LocalRole role, int before, int input) {
    return numbers.computeIfAbsent(
        ByteBuffer.wrap(role.encoded()),
        any -> {
          if (states.size() == limit) {
            throw new IllegalStateException("a role has more than " + limit + " states");
          }
          long used = role instanceof ProposerRole proposer ? proposer.used() : 0;
          states.add(
              new ReachedState(
                  before, input, role.rank(), role.isPreparing(), role.isWriting(), used));
          return states.size() - 1;
        });
  }

  /**
   * Returns the state that a proposer would reach from the same inputs if the acceptors' names were
   * permuted.
   */
  public int renamed(int state, AcceptorPermutation order) {
    if (state == ROOT || order.isIdentity()) {
      return state;
    }
    List<Integer> memo = renamed.get(order.place());
    while (memo.size() <= state) {
      memo.add(null);
    }
    Integer known = memo.get(state);
    if (known == null) {
      ReachedState meant = states.get(state);
      int input = meant.input();
      if (Input.isReceive(input)) {
        input = Input.receive(order.newPlace(Input.from(input)), Input.message(input));
      }
      known = step(renamed(meant.before(), order), input).to();
      memo.set(state, known);
    }
    return known;
  }

  /** Whether a proposer's state does not refer to any specific acceptor. */
  boolean isBlind(int state) {
    Boolean known = blind.get(state);
    if (known == null) {
      known = AcceptorPermutation.ALL.stream().allMatch(order -> renamed(state, order) == state);
      blind.put(state, known);
    }
    return known;
  }

  private static int[] ints(List<Integer> list) {
    return list.stream().mapToInt(Integer::intValue).toArray();
  }
}
