package synod.benchmarks.kubernetes;

import java.util.Locale;
import synod.benchmarks.load.Load;
import synod.benchmarks.load.OperationKind;

/** A workload that resembles the requests of Kubernetes API servers for one kind of object. */
public enum KubernetesLoad {
  /** Updates that are guarded by the object's modification revision. */
  UPDATE,
  /** Updates while every node serves a watch and the history is compacted every second. */
  UPDATE_WATCHED,
  /** Paginated lists of all objects, with all pages read at the same revision. */
  PAGES,
  /** Lists of all objects in one response. */
  LIST,
  /** Counts of all objects. */
  COUNT;

  /** Returns the constant with this label. */
  public static KubernetesLoad of(String label) {
    return valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** The name in options and output. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns this workload with the given number of updates in flight. Read workloads always have
   * one request in flight.
   */
  public Load load(int updates) {
    return switch (this) {
      case UPDATE, UPDATE_WATCHED -> new Load(label(), OperationKind.PUT, updates, 0);
      case PAGES, LIST, COUNT -> new Load(label(), OperationKind.GET, 1, 0);
    };
  }
}
