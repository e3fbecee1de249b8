package synod.torture.fault;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import synod.torture.machine.FaultKind;

/**
 * The order in which faults are injected, determined by the seed. Every round contains each fault
 * once and begins with one fault of each kind, so that even a short run covers all kinds.
 */
final class FaultSchedule {
  private final List<Fault> faults;
  private final Random random;
  private final Deque<Fault> round = new ArrayDeque<>();

  /** Creates a schedule of at least one fault. */
  FaultSchedule(List<Fault> faults, Random random) {
    this.faults = List.copyOf(faults);
    this.random = random;
  }

  Fault next() {
    if (round.isEmpty()) {
      draw();
    }
    return round.remove();
  }

  private void draw() {
    List<Fault> shuffled = new ArrayList<>(faults);
    Collections.shuffle(shuffled, random);
    Map<FaultKind, Deque<Fault>> kinds = new LinkedHashMap<>();
    for (Fault fault : shuffled) {
      kinds.computeIfAbsent(fault.kind(), kind -> new ArrayDeque<>()).add(fault);
    }
    while (round.size() < faults.size()) {
      kinds.values().stream().filter(kind -> !kind.isEmpty()).forEach(k -> round.add(k.remove()));
    }
  }
}
