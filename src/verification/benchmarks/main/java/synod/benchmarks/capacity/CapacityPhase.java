package synod.benchmarks.capacity;

import java.util.List;
import java.util.Locale;

/** The phases of a capacity run, in their order. A run can be resumed at any of them. */
public enum CapacityPhase {
  LOAD,
  RESTART,
  UPDATES,
  COMPACTION,
  REPAIR,
  FAILOVER,
  DIGEST,
  /** The last phase of the first cluster, because the backup takes more space than the data. */
  BACKUP,
  RESTORE,
  VERIFY;

  /** The phases of a run with this many members. */
  public static List<CapacityPhase> of(int members) {
    return members == 1 ? List.of(LOAD, RESTART, UPDATES, COMPACTION, BACKUP) : List.of(values());
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
