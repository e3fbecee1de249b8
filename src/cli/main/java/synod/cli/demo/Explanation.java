package synod.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.cli.io.JsonOutput;
import synod.cli.workload.NodeStatuses;
import synod.paxos.Quorums;

/**
 * Explains a run in plain language: which nodes were the leader, which acceptors were down, whether
 * a quorum remained, and why no data was lost. The explanation uses one slot as an example. That
 * slot was chosen just before some of the acceptors that voted for it stopped.
 */
final class Explanation {
  private final Quorums quorums;
  private final Set<String> leaders = new LinkedHashSet<>();

  /** The largest set of acceptors that were down at the same time. */
  private Set<String> worst = Set.of();

  private @Nullable Slot latest;

  /** The example slot: the slot that had the largest number of its voters down at the same time. */
  private @Nullable Slot example;

  /** The acceptors that voted for the example slot and later stopped. */
  private Set<String> lost = Set.of();

  /** A chosen slot, and the acceptors whose votes were counted. */
  private record Slot(String number, Set<String> voters) {}

  Explanation(Quorums quorums) {
    this.quorums = quorums;
  }

  void observe(NodeStatuses statuses) {
    statuses
        .leader()
        .ifPresent(name -> leaders.add(name + " (ballot " + statuses.ballot(name) + ")"));
    Set<String> down = new TreeSet<>(quorums.acceptors());
    down.removeAll(statuses.upAcceptors());
    if (down.size() > worst.size()) {
      worst = down;
    }
    if (latest != null) {
      // The latest known slot comes from the previous status poll, so it may be the last slot that
      // the stopped acceptors voted for.
      Set<String> gone = new TreeSet<>(latest.voters());
      gone.retainAll(down);
      if (gone.size() > lost.size()) {
        example = latest;
        lost = gone;
      }
    }
    latest = statuses.latestSlot().map(Explanation::slot).orElse(latest);
  }

  private static Slot slot(JsonNode json) {
    Set<String> voters = new TreeSet<>(JsonOutput.texts(json.path("acceptedBy")));
    return new Slot(json.path("slot").asText(), voters);
  }

  /**
   * Returns the explanation, with one or two sentences per line. The explanation is valid only if
   * no data was lost.
   */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        leaders.size() == 1
            ? "The leader was " + leaders.iterator().next() + " throughout."
            : "The leaders were " + joined(leaders) + ", one after the other.");
    if (!worst.isEmpty()) {
      int left = quorums.size() - worst.size();
      int needed = Math.max(quorums.phase1(), quorums.phase2());
      lines.add(
          "At worst the acceptors of %s were down. That left %d of %d, %s."
              .formatted(
                  joined(worst),
                  left,
                  quorums.size(),
                  left >= needed
                      ? "which is a quorum: the cluster stayed available"
                      : "which is not a quorum: the cluster waited instead of guessing"));
    }
    if (example != null) {
      lines.addAll(whyNothingIsLost(example));
    }
    return lines;
  }

  private List<String> whyNothingIsLost(Slot example) {
    Set<String> kept = new TreeSet<>(example.voters());
    kept.removeAll(lost);
    return List.of(
        "Slot %s, for example, was chosen by the votes of %s, who had it on disk. Then %s stopped."
            .formatted(example.number(), joined(example.voters()), joined(lost)),
        kept.isEmpty()
            ? "All of them read it back from their disks before they voted again."
            : "%s still had it, and %s read it back from disk before voting again."
                .formatted(joined(kept), joined(lost)),
        "A new leader must first ask %d of the %d acceptors, and any %d include one of %s, so no leader can miss the slot."
            .formatted(
                quorums.phase1(), quorums.size(), quorums.phase1(), joined(example.voters())));
  }

  /** Joins names in the form "n1, n2 and n3". */
  static String joined(Collection<String> names) {
    List<String> all = List.copyOf(names);
    int last = all.size() - 1;
    return last < 1
        ? String.join("", all)
        : String.join(", ", all.subList(0, last)) + " and " + all.get(last);
  }
}
