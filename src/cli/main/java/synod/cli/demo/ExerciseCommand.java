package synod.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import synod.cli.io.AddedCommand;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Durations;
import synod.cli.io.Http;
import synod.cli.io.HttpAnswer;
import synod.cli.io.HttpNode;
import synod.cli.io.UsageException;
import synod.cli.remote.ClusterAccess;
import synod.cli.workload.Failover;
import synod.cli.workload.HistoryAudit;
import synod.cli.workload.NodeStatuses;
import synod.cli.workload.RunReport;
import synod.concurrent.Causes;
import synod.paxos.Quorums;

/** {@code synod exercise}: runs the demo's workload against an existing cluster. */
@Command(
    name = "exercise",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Stop acceptors of an existing cluster under load, and verify that no write is lost.",
      "Uses only its own keys, and deletes them at the end. A quorum of acceptors stays up, so other clients can keep using the cluster. Every node must allow chaos: synod.chaos.http = on.",
      "The exit code is 0 only if every replica has every acknowledged write, the history is linearizable and every acceptor was stopped."
    })
public final class ExerciseCommand implements AddedCommand {
  private static final Duration AUDIT_TIMEOUT = Duration.ofSeconds(30);

  private final PrintStream out = System.out;

  @Mixin private DemoOptions options = new DemoOptions(8, 200);
  @Mixin private ClusterAccess access = new ClusterAccess();

  private boolean isCleanedUp;

  /** A node, with the name that it reports in its status. */
  private record Member(String name, String url) implements HttpNode {}

  @Override
  public Integer call() throws Exception {
    options.check();
    try {
      return exercise(access.http(DemoRun.HTTP_TIMEOUT));
    } catch (UsageException e) {
      throw options.invalid(Causes.message(e));
    }
  }

  private int exercise(Http http) throws IOException, InterruptedException {
    List<Member> nodes = new ArrayList<>();
    for (HttpNode given : access.endpoints()) {
      nodes.add(new Member(ask(given, "/v1/status", http).path("node").asText(), given.url()));
    }
    NodeStatuses statuses = NodeStatuses.read(nodes, http);
    requireFit(nodes, statuses);
    for (Member node : nodes) {
      ask(node, "/v1/chaos", http);
    }
    String prefix = "exercise-%08x/".formatted(new Random().nextInt());
    DemoRun run =
        new DemoRun(options, prefix, nodes, http, DemoChaos.Mode.ACCEPTORS, Screen.standard());
    announce(prefix, nodes, statuses.quorums());
    // Cleans up after Ctrl-C. After a normal exit the hook has nothing to do.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(run, prefix, http)));
    try {
      return play(run, prefix, nodes, http);
    } finally {
      cleanUp(run, prefix, http);
    }
  }

  /**
   * Sends a GET request and returns the response body. Throws an exception if the request fails.
   */
  private JsonNode ask(HttpNode node, String path, Http http) {
    try {
      HttpAnswer answer = http.get(node.url() + path);
      if (!answer.isOk()) {
        throw new CommandFailedException(node.name() + ": " + answer.problem());
      }
      return answer.json();
    } catch (IOException e) {
      throw new CommandFailedException(
          "%s (%s) doesn't answer: the exercise begins only when all nodes are up"
              .formatted(node.name(), node.url()),
          e);
    }
  }

  private static void requireFit(List<Member> nodes, NodeStatuses statuses) {
    Quorums quorums = statuses.quorums();
    Set<String> unnamed = new TreeSet<>(quorums.acceptors());
    nodes.forEach(node -> unnamed.remove(node.name()));
    if (!unnamed.isEmpty()) {
      throw new CommandFailedException(
          Explanation.joined(unnamed)
              + " also vote in this cluster: list all nodes with --cluster or --http");
    }
    if (!statuses.isWhole(nodes.size())) {
      throw new CommandFailedException(
          "not every role is up (%s): the exercise begins only when all are"
              .formatted(String.join(", ", statuses.down().keySet())));
    }
    if (DemoChaos.tolerable(quorums) == 0) {
      throw new CommandFailedException(
          "the cluster can't tolerate losing one of its %d acceptors: the exercise needs at least 3"
              .formatted(quorums.size()));
    }
  }

  private void announce(String prefix, List<Member> nodes, Quorums quorums) {
    out.printf(
        "The cluster has the nodes %s.%n",
        Explanation.joined(nodes.stream().map(Member::name).toList()));
    out.printf(
        "For %s, %d clients write, read and delete keys with the prefix %s through all nodes. These keys are deleted at the end; no others are touched.%n",
        Durations.text(options.duration()), options.clients(), prefix);
    out.printf(
        "Meanwhile acceptors are stopped at random, at most %d of %d at once and each for at most %s. A quorum stays up, so other clients are still served.%n",
        DemoChaos.tolerable(quorums),
        quorums.size(),
        Durations.text(Duration.ofMillis(DemoChaos.LONGEST_MILLIS)));
    out.printf("seed %d%n%n", options.seed());
  }

  private int play(DemoRun run, String prefix, List<Member> nodes, Http http)
      throws IOException, InterruptedException {
    out.println("filled the store with " + run.populate());
    Explanation explanation = new Explanation(run.quorums());
    run.load(explanation::observe);
    run.readEverywhere(statuses -> statuses.isWhole(nodes.size()));
    List<HistoryAudit> audits = new ArrayList<>();
    for (HttpNode node : run.gateways()) {
      audits.add(HistoryAudit.of(node, http, prefix, run.acknowledged(), AUDIT_TIMEOUT));
    }

    RunReport report = run.report();
    run.checkHistory(report);
    report.field("acknowledgedWrites", run.acknowledged().size());
    report.field("replicas", audits);
    for (HistoryAudit audit : audits) {
      report.line(audit.line());
      if (audit.missing() > 0) {
        report.problem(
            "%d acknowledged writes are missing in the replica of %s",
            audit.missing(), audit.node());
      }
    }
    return report.publish(
        out::println,
        "%n%s%n%nOK: nothing was lost".formatted(String.join("\n", explanation.lines())));
  }

  private synchronized void cleanUp(DemoRun run, String prefix, Http http) {
    if (isCleanedUp) {
      return;
    }
    isCleanedUp = true;
    run.end();
    Failover failover = new Failover(http, DemoRun.CLIENT_TIMEOUTS, new Random());
    boolean deleted =
        failover.send(run.gateways(), "DELETE", "/v1/kv?prefix=" + prefix, "").status() == 200;
    out.printf(
        deleted
            ? "Deleted the keys with the prefix %s.%n"
            : "Could not delete the keys with the prefix %1$s. To delete them, run \"scripts/client delete --prefix %1$s\".%n",
        prefix);
  }
}
