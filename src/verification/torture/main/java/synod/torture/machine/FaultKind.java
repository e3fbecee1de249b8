package synod.torture.machine;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Kinds of faults that can be selected. */
public enum FaultKind {
  KILL,
  POWER_LOSS,
  VANISH,
  ROLLING_RESTART,
  PAUSE,
  CPU,
  PARTITION,
  LATENCY,
  LOSS,
  BANDWIDTH,
  DISK_FULL,
  DISK_LOSS,
  OLD_DISK,
  CLONED_DISK,
  LAST_FRAME,
  FOREIGN_DISK,
  WIPE_ALL,
  FILE_TABLE,
  SLOW_READERS,
  HOSTILE,
  CLOCK,
  MEMBERS,
  FROZEN,
  GROWTH,
  TURNOVER,
  TURNOVER_KILL,
  ROLES;

  /** Returns the lowercase name used on the command line. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Parses comma-separated labels.
   *
   * @throws IllegalArgumentException if a label is unknown; the message names it
   */
  public static Set<FaultKind> parse(String list) {
    Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    for (String word : list.strip().split("\\s*,\\s*", -1)) {
      kinds.add(named(word));
    }
    return kinds;
  }

  private static FaultKind named(String label) {
    for (FaultKind kind : values()) {
      if (kind.label().equals(label)) {
        return kind;
      }
    }
    String known = labels(EnumSet.allOf(FaultKind.class));
    throw new IllegalArgumentException("unknown fault \"" + label + "\": there are " + known);
  }

  public static String labels(Set<FaultKind> kinds) {
    return kinds.stream().map(FaultKind::label).collect(Collectors.joining(", "));
  }
}
