package synod.simulation.base;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Scales down the schedule generated from a seed, either to minimize a failing run or to run more
 * seeds. A reduction omits some kinds of faults and limits the number of operations and clients.
 * The same seed and reduction always give the same run.
 *
 * @param small whether to start from a {@linkplain Swarm#small small} schedule
 * @param without the names of the {@link Swarm.Fault} and {@link Weather} constants to omit
 * @param operations the maximum number of operations
 * @param clients the maximum number of clients
 */
public record Reduction(boolean small, Set<String> without, int operations, int clients) {
  public static final Reduction NONE =
      new Reduction(false, Set.of(), Integer.MAX_VALUE, Integer.MAX_VALUE);
  public static final Reduction SMALL =
      new Reduction(true, Set.of(), Integer.MAX_VALUE, Integer.MAX_VALUE);

  /**
   * Background network and disk faults, which occur independently of the faults that the nemesis
   * injects.
   */
  enum Weather {
    LOSS,
    DOUBLES,
    LATE,
    SLOW_KIND,
    STALLS
  }

  public Reduction {
    without = Set.copyOf(without);
    for (String name : without) {
      if (!names().contains(name)) {
        throw new IllegalArgumentException(
            "unknown fault " + name + "; there are " + String.join(", ", names()));
      }
    }
  }

  /** The names of all faults that can be omitted. */
  static Set<String> names() {
    Set<String> names = new TreeSet<>();
    EnumSet.allOf(Swarm.Fault.class).forEach(fault -> names.add(fault.name()));
    EnumSet.allOf(Weather.class).forEach(weather -> names.add(weather.name()));
    return names;
  }

  /** Returns the names of the faults that the given schedule parameters enable. */
  public static Set<String> on(Swarm swarm) {
    Set<String> on = new TreeSet<>();
    swarm.faults().keySet().forEach(fault -> on.add(fault.name()));
    Swarm.Net net = swarm.net();
    addIf(on, Weather.LOSS, net.lossPerMille() > 0);
    addIf(on, Weather.DOUBLES, net.doublePerMille() > 0);
    addIf(on, Weather.LATE, net.latePerMille() > 0);
    addIf(on, Weather.SLOW_KIND, !net.slow().isEmpty());
    addIf(on, Weather.STALLS, swarm.disk().stallPerMille() > 0);
    return on;
  }

  private static void addIf(Set<String> on, Weather weather, boolean is) {
    if (is) {
      on.add(weather.name());
    }
  }

  public Swarm of(Swarm drawn) {
    Swarm swarm = small ? drawn.small() : drawn;
    Map<Swarm.Fault, Long> faults = new EnumMap<>(Swarm.Fault.class);
    swarm
        .faults()
        .forEach(
            (fault, mean) -> {
              if (!without.contains(fault.name())) {
                faults.put(fault, mean);
              }
            });
    return new Swarm(
        swarm.acceptors(),
        swarm.learners(),
        swarm.spares(),
        swarm.quorums(),
        swarm.settings(),
        net(swarm.net()),
        lacks(Weather.STALLS) ? swarm.disk().healthy() : swarm.disk(),
        faults,
        Math.min(swarm.clients(), clients),
        Math.min(swarm.operations(), operations),
        swarm.changes(),
        swarm.keys(),
        swarm.pace(),
        swarm.commitBytes(),
        swarm.snapshots());
  }

  private Swarm.Net net(Swarm.Net net) {
    return new Swarm.Net(
        net.delay(),
        net.jitter(),
        lacks(Weather.LOSS) ? 0 : net.lossPerMille(),
        lacks(Weather.DOUBLES) ? 0 : net.doublePerMille(),
        lacks(Weather.LATE) ? 0 : net.latePerMille(),
        net.lateBy(),
        lacks(Weather.SLOW_KIND) ? Set.of() : net.slow());
  }

  private boolean lacks(Weather weather) {
    return without.contains(weather.name());
  }

  /**
   * Formats this reduction as command-line options. Returns an empty string if nothing is reduced.
   */
  public String options() {
    StringBuilder options = new StringBuilder(small ? " --small" : "");
    if (!without.isEmpty()) {
      options.append(" --without ").append(String.join(",", new TreeSet<>(without)));
    }
    if (operations != Integer.MAX_VALUE) {
      options.append(" --operations ").append(operations);
    }
    if (clients != Integer.MAX_VALUE) {
      options.append(" --clients ").append(clients);
    }
    return options.toString();
  }
}
