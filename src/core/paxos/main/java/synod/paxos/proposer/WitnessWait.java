package synod.paxos.proposer;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Tracks for which {@link Witnesses} the promises of one ballot wait. Times are in nanoseconds. */
final class WitnessWait {
  private final Function<String, Witnesses> current;
  private final long timeout;

  /** The witnesses that each acceptor needed when its promise arrived. */
  private final Map<String, Witnesses> needed = new HashMap<>();

  /** When each optional witness was first missed, unless it has answered since. */
  private final Map<String, Long> missedSince = new HashMap<>();

  /**
   * The optional witnesses that have not answered in time, and when this was found. Later pieces do
   * not wait for them again, and neither does a ballot that follows within one timeout. Each failed
   * campaign would otherwise prolong the outage by a whole wait.
   */
  private final Map<String, Long> abandonedAt = new HashMap<>();

  /**
   * @param current returns the witnesses that the named acceptor needs now
   */
  WitnessWait(Function<String, Witnesses> current, Duration timeout) {
    this.current = current;
    this.timeout = timeout.toNanos();
  }

  /** Continues the wait of the same proposer's previous ballot. */
  void follow(WitnessWait previous, long now) {
    previous.abandonedAt.forEach(
        (witness, at) -> {
          if (now - at < timeout && previous.missedSince.containsKey(witness)) {
            abandonedAt.put(witness, at);
            missedSince.put(witness, at);
          }
        });
  }

  void promised(String acceptor) {
    needed.put(acceptor, current.apply(acceptor));
  }

  void answered(String witness) {
    missedSince.remove(witness);
  }

  /**
   * Returns the witnesses that a promise still waits for, given the acceptors that have reported.
   */
  Set<String> missing(String acceptor, Set<String> reported) {
    Witnesses witnesses = needed.getOrDefault(acceptor, Witnesses.NONE);
    Set<String> missing = new TreeSet<>(witnesses.acceptors());
    missing.removeAll(reported);
    if (!witnesses.areMandatory() && !missing.isEmpty()) {
      missing.removeAll(abandonedAt.keySet());
      missing.retainAll(current.apply(acceptor).acceptors());
    }
    return missing;
  }

  boolean isMandatory(String acceptor) {
    return needed.getOrDefault(acceptor, Witnesses.NONE).areMandatory();
  }

  /** Gives up on those of the missing witnesses that have been missed for too long. */
  void expire(Set<String> missing, long now) {
    for (String witness : missing) {
      if (now - missedSince.computeIfAbsent(witness, first -> now) >= timeout) {
        abandonedAt.putIfAbsent(witness, now);
      }
    }
  }
}
