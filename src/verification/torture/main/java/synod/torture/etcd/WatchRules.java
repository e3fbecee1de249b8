package synod.torture.etcd;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Checks watch responses. A response with events must contain exactly the model's events from the
 * watch's current position up to the end of some revision. This rule excludes gaps, duplicates,
 * reordering and split revisions. A progress notification must not skip an event or move the
 * position backward.
 */
final class WatchRules {
  /** For each watch, the first revision that it has not yet received. */
  private final Map<String, Long> positions = new HashMap<>();

  private final RevisionModel model;
  private final KnownRevisions knowledge;
  private final Findings findings;

  WatchRules(RevisionModel model, KnownRevisions knowledge, Findings findings) {
    this.model = model;
    this.knowledge = knowledge;
    this.findings = findings;
  }

  /** Returns the revision from which a client resumes a watch after the given response. */
  static long positionAfter(long position, WatchResponse response) {
    if (response.getEventsCount() > 0) {
      return response.getEvents(response.getEventsCount() - 1).getKv().getModRevision() + 1;
    }
    if (response.getCanceled()) {
      return Math.max(position, response.getCompactRevision());
    }
    return response.getCreated() && position > 0
        ? position
        : response.getHeader().getRevision() + 1;
  }

  void check(Observation seen) {
    WatchCreateRequest watch = (WatchCreateRequest) seen.request();
    WatchResponse response = (WatchResponse) seen.response();
    findings.require(
        response.getCreated() != positions.containsKey(seen.client()),
        "a watch is not created exactly once",
        seen);
    long from = positions.getOrDefault(seen.client(), watch.getStartRevision());
    long to = positionAfter(from, response);
    positions.put(seen.client(), Math.max(from, to));
    if (response.getCanceled()) {
      findings.count("compacted watches");
      findings.require(
          to > from && knowledge.mayBeCompacted(to - 1, seen.end()),
          "a watch is cancelled without a compaction",
          seen,
          "at",
          from);
    } else if (response.getCreated()) {
      findings.count("watches");
    } else if (response.getEventsCount() == 0) {
      findings.count("progress responses");
      findings.require(to >= from, "progress is below the watch's position", seen, "at", from);
      findings.require(
          expected(watch, from, to).isEmpty(), "progress skips events", seen, "at", from);
    } else if (findings.require(
        to - 1 <= seen.revision(), "an event is newer than its header", seen)) {
      List<Event> events = response.getEventsList();
      if (findings.require(
          events.stream()
              .map(event -> event.toBuilder().clearPrevKv().build())
              .toList()
              .equals(expected(watch, from, to)),
          "a watch's events differ from the history",
          seen,
          "at",
          from)) {
        events.forEach(event -> checkPrevious(event, watch.getPrevKv(), seen));
      }
    }
  }

  private List<Event> expected(WatchCreateRequest watch, long from, long to) {
    return LongStream.range(from, to)
        .mapToObj(model::events)
        .flatMap(List::stream)
        .filter(
            event ->
                RevisionModel.contains(watch.getKey(), watch.getRangeEnd(), event.getKv().getKey()))
        // Each filter has the same enum value as the event type that it excludes.
        .filter(event -> !watch.getFiltersValueList().contains(event.getTypeValue()))
        .toList();
  }

  private void checkPrevious(Event event, boolean wanted, Observation seen) {
    findings.count("events");
    long revision = event.getKv().getModRevision();
    KeyValue expected = wanted ? model.get(event.getKv().getKey(), revision - 1) : null;
    if (event.hasPrevKv()) {
      findings.require(
          event.getPrevKv().equals(expected), "an event has the wrong prev_kv", event, "in", seen);
    } else {
      // As in etcd, the store may omit a previous value that has been compacted.
      findings.require(
          expected == null || knowledge.mayBeCompacted(revision - 1, seen.end()),
          "an event lacks prev_kv",
          event,
          "in",
          seen);
    }
  }
}
