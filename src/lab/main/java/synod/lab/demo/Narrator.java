package synod.lab.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import synod.cli.io.JsonOutput;
import synod.lab.history.Response;
import synod.lab.workload.NodeStatuses;
import synod.lab.workload.StoreClient;
import synod.lab.workload.Tally;
import synod.paxos.Quorums;

/**
 * Reports events as they happen: leader changes, role stops and restarts, the votes for a slot, and
 * sample operations. On a terminal, a progress bar is shown below the last line.
 */
final class Narrator {
  private static final int BAR = 30;

  private final PrintStream out = System.out;
  private final boolean terminal = System.console() != null;
  private final long startNanos;
  private final long durationNanos;
  private final Quorums quorums;
  private String leader = "";
  private Map<String, Long> down = Map.of();
  private long nextSummaryAt;
  private final AtomicReference<DemoClient.Sample> latestSample = new AtomicReference<>();

  Narrator(Quorums quorums, long startNanos, long durationNanos) {

    this.quorums = quorums;
    this.startNanos = startNanos;
    this.durationNanos = durationNanos;
  }

  /** Submits an operation as a candidate for the next summary. Thread-safe. */
  void offer(DemoClient.Sample sample) {
    latestSample.set(sample);
  }

  void observe(NodeStatuses statuses, Tally tally, long now) {
    reportLeader(statuses, now);
    reportStops(statuses, now);
    if (now >= nextSummaryAt) {
      nextSummaryAt = now + 1_000_000_000L;
      reportProgress(statuses, now);
    }
    bar(tally, now);
  }

  private void reportLeader(NodeStatuses statuses, long now) {
    String leads =
        statuses.leader().map(name -> name + " at ballot " + statuses.ballot(name)).orElse("");
    if (!leads.equals(leader)) {
      line(now, leads.isEmpty() ? "no leader: an election will follow" : "LEADER  " + leads);
      leader = leads;
    }
  }

  private void reportStops(NodeStatuses statuses, long now) {
    Map<String, Long> current = statuses.down();
    List<String> gone = new ArrayList<>();
    current.forEach(
        (role, back) -> {
          if (!down.containsKey(role)) {
            gone.add(role + (back > 0 ? " (back in " + back + " ms)" : ""));
          }
        });
    List<String> returned =
        down.keySet().stream().filter(role -> !current.containsKey(role)).toList();
    if (!gone.isEmpty()) {
      line(
          now,
          "STOPPED %s; %s of %s acceptors are up, %s make a quorum"
              .formatted(
                  String.join(", ", gone),
                  statuses.upAcceptors().size(),
                  quorums.size(),
                  Math.max(quorums.phase1(), quorums.phase2())));
    }
    if (!returned.isEmpty()) {
      line(now, "BACK    " + String.join(", ", returned));
    }
    down = current;
  }

  private void reportProgress(NodeStatuses statuses, long now) {
    statuses.latestSlot().ifPresent(slot -> line(now, vote(slot)));
    Optional.ofNullable(latestSample.getAndSet(null))
        .ifPresent(sample -> line(now, describe(sample)));
  }

  private static String describe(DemoClient.Sample sample) {
    StoreClient.Done done = sample.done();
    Object result = done.outcome();
    if (result instanceof Response.Applied applied) {
      result = "revision " + applied.revision();
    } else if (result instanceof Response.Read read) {
      result = read.seen();
    }
    return String.format(
        Locale.ROOT,
        "%s %s %s -> %s: %s%s, %.1f ms",
        sample.client(),
        done.kind(),
        sample.key(),
        done.node(),
        result,
        done.slot().isEmpty() ? "" : ", slot " + done.slot(),
        (done.endNanos() - done.startNanos()) / 1e6);
  }

  private static String vote(JsonNode slot) {

    return String.format(
        Locale.ROOT,
        "slot %s chosen at ballot %s by the votes of %s in %.1f ms",
        slot.path("slot").asText(),
        slot.path("ballot").asText(),
        String.join(" ", JsonOutput.texts(slot.path("acceptedBy"))),
        slot.path("micros").asLong() / 1e3);
  }

  private void line(long now, String text) {
    clearBar();
    out.printf(Locale.ROOT, "%6.1f s  %s%n", (now - startNanos) / 1e9, text);
  }

  private void bar(Tally tally, long now) {
    if (terminal) {
      double share = Math.min(1, (double) (now - startNanos) / durationNanos);
      int full = (int) Math.round(share * BAR);
      out.printf(
          Locale.ROOT,
          "\r[%s%s] %3.0f %%  %d operations, %.0f/s ",
          "#".repeat(full),
          ".".repeat(BAR - full),
          100 * share,
          tally.total(),
          tally.total() * 1e9 / Math.max(1, now - startNanos));
      out.flush();
    }
  }

  void clearBar() {
    if (terminal) {
      out.print("\r" + " ".repeat(BAR + 45) + "\r");
    }
  }
}
