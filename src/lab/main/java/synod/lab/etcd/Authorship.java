package synod.lab.etcd;

import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Ties the reference history to the requests. Each revision needs an author: an acknowledged write,
 * the end of a lease, or a write with an unknown outcome. No write is the author of two revisions.
 * Several unknown deletes may fit one revision, so unknown writes are assigned by bipartite
 * matching, which finds an assignment whenever one exists.
 */
final class Authorship {
  /** A failed search tries every unknown write, so the check stops after this many failures. */
  private static final int MAX_FAILURES = 20;

  private final BitSet acknowledged = new BitSet();
  private final List<Observation> unknown = new ArrayList<>();

  /** The revision that is assigned to each unknown write, by the write's index. */
  private final Map<Integer, Long> assigned = new HashMap<>();

  private final RevisionModel model;
  private final Knowledge knowledge;
  private final Findings findings;

  Authorship(RevisionModel model, Knowledge knowledge, Findings findings) {
    this.model = model;
    this.knowledge = knowledge;
    this.findings = findings;
  }

  /** Records that a write was acknowledged as the author of the revision in its header. */
  void acknowledge(Observation write) {
    findings.require(
        !acknowledged.get((int) write.revision()), "two writes have the same revision", write);
    acknowledged.set((int) write.revision());
  }

  void addUnknown(Observation write) {
    findings.count("writes with unknown outcome");
    unknown.add(write);
  }

  /** Finds the authors of all revisions that no acknowledged write has claimed. */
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

  /** Some faults put keys of their own, outside the clients' prefix. */
  private boolean isForeign(long revision) {
    return model.events(revision).stream()
        .noneMatch(event -> event.getKv().getKey().startsWith(RandomRequests.PREFIX));
  }

  /** Searches for an augmenting path. The latest writes come first because they usually fit. */
  private boolean assign(long revision, BitSet tried) {
    long seen = knowledge.firstSeen(revision);
    for (int i = unknown.size() - 1; i >= 0; i--) {
      Observation write = unknown.get(i);
      if (write.start() < seen
          && !tried.get(i)
          && new TxnEvaluation(model, revision - 1, Transactions.request(write.request()))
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
