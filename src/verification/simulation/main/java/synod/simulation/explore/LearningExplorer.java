package synod.simulation.explore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.simulation.explore.world.LearningWorld;
import synod.simulation.explore.world.LearningWorld.State;
import synod.simulation.explore.world.Mutant;
import synod.simulation.explore.world.RuleBroken;
import synod.simulation.explore.world.World;

/**
 * Visits every state of a {@link LearningWorld} in breadth-first order. Its nodes are not
 * interchangeable, and its states are few enough to be kept unpacked.
 */
final class LearningExplorer {
  private final World world;
  private final LearningWorld nodes;
  private final List<State> states = new ArrayList<>();

  /** For each state, the one from which it was first reached. The first state maps to itself. */
  private final Map<State, State> parents = new HashMap<>();

  private long transitions;

  LearningExplorer(World world, Mutant mutant) {
    this.world = world;
    this.nodes = new LearningWorld(world, mutant);
  }

  Explorer.Exploration run(int limit) {
    long start = System.nanoTime();
    State first = nodes.first();
    states.add(first);
    parents.put(first, first);
    List<String> story = new ArrayList<>();
    int expanded = 0;
    try {
      for (; expanded < states.size() && states.size() < limit; expanded++) {
        expand(states.get(expanded));
      }
    } catch (RuleBroken e) {
      story.addAll(stepsTo(states.get(expanded)));
      story.add(Counterexample.BROKEN + e.getMessage());
    }
    return new Explorer.Exploration(
        world,
        states.size(),
        states.size(),
        transitions,
        stepsTo(states.get(Math.min(expanded, states.size() - 1))).size(),
        (System.nanoTime() - start) / 1e9,
        expanded == states.size(),
        story,
        story.size());
  }

  private void expand(State state) {
    nodes.expand(
        state,
        (next, step) -> {
          transitions++;
          if (parents.putIfAbsent(next, state) == null) {
            states.add(next);
          }
        });
  }

  private List<String> stepsTo(State state) {
    State parent = parents.getOrDefault(state, state);
    if (parent.equals(state)) {
      return new ArrayList<>();
    }
    List<String> ways = new ArrayList<>();
    nodes.expand(
        parent,
        (next, step) -> {
          if (next.equals(state)) {
            ways.add(step.get());
          }
        });
    List<String> learned = nodes.learned(parent, state);
    String results = learned.isEmpty() ? "" : ": " + String.join("; ", learned);
    List<String> steps = stepsTo(parent);
    steps.add("%2d %s%s".formatted(steps.size() + 1, ways.get(0), results));
    return steps;
  }
}
