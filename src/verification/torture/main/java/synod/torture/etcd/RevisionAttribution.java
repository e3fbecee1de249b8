package synod.torture.etcd;

import static java.util.Objects.requireNonNull;

import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Matches each revision in the reference history to its cause, called its author. An author is an
 * acknowledged write, the expiry or revocation of a lease, or a write with an unknown outcome.
 * Every revision must have an author, and no write may be the author of two revisions. Several
 * deletes with unknown outcomes may match the same revision. Writes with unknown outcomes are
 * therefore assigned by bipartite matching, which finds an assignment whenever one exists.
 */
final class RevisionAttribution {
  /**
   * Number of failed searches after which the check stops. A failed search is expensive because it
   * tries every write with an unknown outcome.
   */
  private static final int MAX_FAILURES = 20;

  /** Time allowed for a node to respond to a write after applying it. */
  private static final long ANSWER_NANOS = 1_000_000_000;

  private final BitSet acknowledged = new BitSet();
  private final List<Observation> unknown = new ArrayList<>();

  /** Maps the index of each write with an unknown outcome to the revision assigned to it. */
  private final Map<Integer, Long> assigned = new HashMap<>();

  private final RevisionModel model;
  private final KnownRevisions knowledge;
  private final Findings findings;

  RevisionAttribution(RevisionModel model, KnownRevisions knowledge, Findings findings) {
    this.model = model;
    this.knowledge = knowledge;
    this.findings = findings;
  }

  /** Records an acknowledged write as the author of the revision in its response header. */
  void acknowledge(Observation write) {
    findings.require(
        !acknowledged.get((int) write.revision()), "two writes have the same revision", write);
    acknowledged.set((int) write.revision());
  }

  void addUnknown(Observation write) {
    findings.count("writes with unknown outcome");
    unknown.add(write);
  }

  /** Finds the write or lease that caused each revision not claimed by an acknowledged write. */
  void check(LeaseRules leases) {
    unknown.sort(Comparator.comparingLong(Observation::start));
    int failures = 0;
    for (long revision = 2; revision <= model.last() && failures < MAX_FAILURES; revision++) {
      findings.count("revisions");
      if (acknowledged.get((int) revision) || isForeign(revision)) {
        continue;
      }
      if (leases.explains(revision)) {
        findings.count("lease ends");
        leases.requireTimelyEnd(revision);
      } else if (!findings.require(
          assign(revision, new BitSet()),
          "no request or lease explains a revision",
          WatchResponse.newBuilder().addAllEvents(model.events(revision)).build())) {
        failures++;
      }
    }
    assigned.forEach(
        (index, revision) -> findings.count("writes with unknown outcome that were applied"));
  }

  /**
   * Counts the writes whose responses were lost. A write is counted if it was applied and timed
   * out, although its node had served a read at the write's revision at least one second before the
   * timeout. Lost responses are not violations: a node that catches up from a snapshot has no
   * results for the entries in the snapshot, and a fault can stop a node before it responds.
   *
   * @param readAtNode the revisions that reads have returned, by node
   */
  void countLostAnswers(Map<String, KnownRevisions.HighWater> readAtNode) {
    assigned.forEach(
        (index, revision) -> {
          Observation write = unknown.get(index);
          KnownRevisions.HighWater read = readAtNode.get(write.node());
          boolean timedOut =
              write.error().startsWith("DEADLINE_EXCEEDED") || write.error().endsWith("timed out");
          boolean lost =
              timedOut && read != null && read.reached(revision) <= write.end() - ANSWER_NANOS;
          findings.count("applied writes whose answer was lost", lost ? 1 : 0);
        });
  }

  /**
   * Returns whether a fault injector created the revision. Some faults write their own keys,
   * outside the clients' prefix.
   */
  private boolean isForeign(long revision) {
    return model.events(revision).stream()
        .noneMatch(event -> event.getKv().getKey().startsWith(RandomRequests.PREFIX));
  }

  /**
   * Searches for an augmenting path in the bipartite matching. The most recent writes are tried
   * first because they usually match.
   */
  private boolean assign(long revision, BitSet tried) {
    long seen = knowledge.firstSeen(revision);
    for (int i = unknown.size() - 1; i >= 0; i--) {
      Observation write = unknown.get(i);
      if (write.start() < seen
          && !tried.get(i)
          && new TxnEvaluation(
                  model, revision - 1, requireNonNull(Transactions.request(write.request())))
              .events()
              .equals(model.events(revision))) {
        tried.set(i);
        if (!assigned.containsKey(i) || assign(assigned.get(i), tried)) {
          assigned.put(i, revision);
          return true;
        }
      }
    }
    return false;
  }
}
