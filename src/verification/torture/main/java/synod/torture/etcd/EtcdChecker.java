package synod.torture.etcd;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a recorded run. The first pass builds a model of the store from the reference watch, and
 * the second pass compares every observation with the model. The revisions in the response headers
 * determine the order of all calls, so no search for a linearization is needed. Memory use grows
 * with the number of revisions, and running time with the number of observations.
 */
final class EtcdChecker {
  /** The name prefix of the reference watches, which together receive every revision. */
  static final String REFERENCE = "reference";

  private static final String COMPACTED = "required revision has been compacted";
  private static final String FUTURE = "required revision is a future revision";
  private static final long LARGE_LIST_BYTES = 1 << 20;

  private final Findings findings = new Findings();
  private final RevisionModel model = new RevisionModel();
  private final KnownRevisions knowledge = new KnownRevisions();
  private final LeaseRules leases = new LeaseRules(model, knowledge, findings);
  private final WatchRules watches = new WatchRules(model, knowledge, findings);
  private final RevisionAttribution authors = new RevisionAttribution(model, knowledge, findings);
  private final Map<String, KnownRevisions.HighWater> readAtNode = new HashMap<>();

  private EtcdChecker() {}

  static Findings check(Path history) throws IOException {
    EtcdChecker checker = new EtcdChecker();
    ObservationLog.read(history, checker::learn);
    // Skip the second pass if the model is incomplete, because every later response would also be
    // reported as a violation.
    if (checker.findings.problems().isEmpty()) {
      ObservationLog.read(history, checker::check);
      checker.authors.check(checker.leases);
      checker.authors.countLostAnswers(checker.readAtNode);
    }
    return checker.findings;
  }

  private void learn(Observation call) {
    knowledge.learn(call);
    leases.learn(call);
    if (call.client().startsWith(REFERENCE) && call.response() instanceof WatchResponse response) {
      Map<Long, List<Event>> revisions =
          response.getEventsList().stream()
              .collect(
                  Collectors.groupingBy(
                      event -> event.getKv().getModRevision(),
                      LinkedHashMap::new,
                      Collectors.toList()));
      revisions.forEach(
          (revision, events) -> {
            if (findings.require(
                revision == model.last() + 1,
                "the watch of all keys skips or repeats a revision",
                call,
                "after",
                model.last())) {
              model.append(events);
            }
          });
    }
  }

  private void check(Observation call) {
    TxnRequest transaction = Transactions.request(call.request());
    if (call.failed()) {
      checkError(call, transaction);
    } else if (findings.require(
        call.revision() >= 1 && call.revision() <= model.last(),
        "a header names a revision that the history lacks",
        call)) {
      if (call.response() instanceof WatchResponse) {
        watches.check(call);
      } else if (transaction != null) {
        checkKeys(call, transaction);
      } else {
        // As in etcd, the header of a lease renewal comes from the node's local replica, which may
        // lag.
        if (!(call.request() instanceof LeaseKeepAliveRequest)) {
          requireCurrent(call, call.revision());
        }
        if (call.request() instanceof CompactionRequest compaction) {
          findings.count("compactions");
          findings.require(
              compaction.getRevision() <= call.revision(), "a future revision is compacted", call);
        }
        leases.check(call);
      }
    }
  }

  /**
   * Checks real-time order. The call operated on revision {@code base}, so no client may have seen
   * a later revision before the call started.
   */
  private void requireCurrent(Observation call, long base) {
    findings.require(
        knowledge.firstSeen(base + 1) >= call.start(),
        "a call is ordered before an earlier response",
        call);
  }

  private void checkKeys(Observation call, TxnRequest request) {
    TxnResponse response = Transactions.response(call.response());
    boolean changed = Transactions.changed(response);
    long base = changed ? call.revision() - 1 : call.revision();
    TxnEvaluation expected = new TxnEvaluation(model, base, request);
    String kind = call.request().getDescriptorForType().getName();
    findings.count("responses");
    if (!response.equals(expected.response())) {
      findings.require(
          false,
          "the response to a " + kind + " is not the model's at its header revision",
          call,
          Observation.difference(response, expected.response()));
    }
    if (changed) {
      authors.acknowledge(call);
      findings.require(
          expected.events().equals(model.events(call.revision())),
          "an acknowledged write is not in the history",
          call);
      expected.events().forEach(event -> leases.requireAlive(event.getKv().getLease(), call));
    }
    if (call.request() instanceof RangeRequest range) {
      checkRange(call, range);
    } else {
      requireCurrent(call, base);
    }
  }

  private void checkRange(Observation call, RangeRequest range) {
    KnownRevisions.HighWater read =
        readAtNode.computeIfAbsent(call.node(), node -> new KnownRevisions.HighWater());
    if (!range.getSerializable()) {
      requireCurrent(call, call.revision());
    } else {
      findings.require(
          read.reached(call.revision() + 1) >= call.start(),
          "a serializable read is older than an earlier read at its node",
          call);
    }
    read.raise(call.revision(), call.end());
    if (range.getRevision() > 0) {
      findings.count("reads of the past");
      findings.require(range.getRevision() <= call.revision(), "a future revision is read", call);
      findings.require(
          range.getSerializable() || !knowledge.isCompacted(range.getRevision(), call.start()),
          "a compacted revision is read",
          call);
    }
    List<KeyValue> found = ((RangeResponse) call.response()).getKvsList();
    if (found.stream().mapToLong(kv -> ObservationLog.length(kv.getValue())).sum()
        > LARGE_LIST_BYTES) {
      findings.count("lists above 1 MiB");
    }
  }

  /** Checks a failed call. {@code transaction} is null if the call does not access keys. */
  private void checkError(Observation call, @Nullable TxnRequest transaction) {
    List<RequestOp> operations =
        transaction == null ? List.of() : Transactions.operations(transaction).toList();
    if (call.hasUnknownOutcome()) {
      if (!operations.stream().allMatch(RequestOp::hasRequestRange)) {
        authors.addUnknown(call);
      }
    } else if (call.error().endsWith(LeaseRules.NOT_FOUND)) {
      leases.requireEnded(
          call.request() instanceof LeaseRevokeRequest revoke
              ? LongStream.of(revoke.getID())
              : operations.stream().mapToLong(op -> op.getRequestPut().getLease()),
          call);
    } else if (call.request() instanceof CompactionRequest compaction
        && call.error().endsWith(COMPACTED)) {
      findings.require(
          knowledge.mayBeCompacted(compaction.getRevision() - 1, call.start()),
          "a revision is called compacted without a compaction",
          call);
    } else if (findings.require(
        transaction != null && (call.error().endsWith(COMPACTED) || call.error().endsWith(FUTURE)),
        "a valid request is refused",
        call)) {
      checkUnreadable(
          call,
          operations.stream()
              .mapToLong(op -> op.getRequestRange().getRevision())
              .filter(revision -> revision > 0));
    }
  }

  private void checkUnreadable(Observation call, LongStream revisions) {
    if (call.error().endsWith(FUTURE)) {
      findings.require(
          revisions.anyMatch(revision -> knowledge.firstSeen(revision) >= call.start()),
          "an existing revision is called future",
          call);
    } else {
      findings.require(
          revisions.anyMatch(revision -> knowledge.mayBeCompacted(revision, call.end())),
          "a revision is called compacted without a compaction",
          call);
    }
  }
}
