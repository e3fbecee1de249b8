package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import synod.admin.status.HealthJson;
import synod.cli.http.HttpAnswer;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.ProgramName;
import synod.cli.io.StateNames;
import synod.cli.io.Table;
import synod.cli.remote.HttpNodes;
import synod.cli.remote.NodeAnswers;
import synod.cli.remote.StoreCommand;
import synod.client.exception.RefusedException;
import synod.model.HealthReport.Verdict;
import synod.model.Reason;
import synod.node.health.ClusterHealth.Finding;
import synod.node.health.ClusterHealth.MemberHealth;

/** {@code health}: shows the verdict that the nodes compute for the whole cluster. */
@Command(
    name = "health",
    description = {
      "Show whether the cluster is available, how many failures it tolerates, and what to fix.",
      "Checks the quorum, lag, disk space, quota, certificates, versions and scheduled backups."
    },
    exitCodeList = {
      "0:healthy, or the member can be stopped",
      "1:the check failed",
      "2:wrong usage",
      "3:no such member",
      "4:the member cannot be stopped now",
      "6:degraded",
      "7:unavailable, or no node answers"
    })
public final class HealthCommand extends StoreCommand {
  private static final String PATH = "/v1/health";

  /**
   * Prefers the answer of a leader with a quorum, since writes depend on the members that it can
   * reach.
   */
  private static final Comparator<HealthJson> BY_RELEVANCE =
      Comparator.comparing((HealthJson health) -> !health.is(Verdict.UNAVAILABLE))
          .thenComparing(health -> health.node().equals(health.leader()))
          .thenComparingInt(HealthJson::voting);

  @Option(
      names = "--can-stop",
      paramLabel = "NAME",
      description = "Only check whether this member can be stopped now without an outage.")
  private @Nullable String stopping;

  /**
   * One node's view of the cluster.
   *
   * @param json the same view as the node sent it
   */
  private record Report(HealthJson health, JsonNode json) {
    /** Whether the two reports are known to describe different clusters. */
    boolean contradicts(Report other) {
      String own = health.clusterId();
      String theirs = other.health.clusterId();
      return own != null && theirs != null && !own.equals(theirs);
    }
  }

  @Override
  public int run() {
    List<Report> reports;
    try {
      reports = fetch();
    } catch (RefusedException e) {
      if (e.reason() != Reason.UNAVAILABLE) {
        throw e;
      }
      String summary = "The cluster is unavailable from here: " + access().explain(e);
      ObjectNode json = JsonOutput.object().put("verdict", "unavailable").put("summary", summary);
      print(json, summary);
      return ExitCodes.UNAVAILABLE;
    }
    Report best =
        reports.stream().max(Comparator.comparing(Report::health, BY_RELEVANCE)).orElseThrow();
    if (stopping != null) {
      return canStop(best, stopping);
    }
    Map<Boolean, List<Report>> byCluster =
        reports.stream().collect(Collectors.partitioningBy(report -> report.contradicts(best)));
    Map<Finding, JsonNode> notices = notices(best, byCluster.getOrDefault(false, List.of()));
    for (Report foreign : byCluster.getOrDefault(true, List.of())) {
      Finding notice = leftOut(foreign.health(), best.health());
      notices.put(notice, JsonOutput.tree(notice));
    }
    ObjectNode json = best.json().deepCopy();
    json.putArray("notices").addAll(notices.values());
    print(json, ProgramName.CURRENT.adapt(text(best.health(), notices.keySet())));
    if (best.health().is(Verdict.HEALTHY)) {
      return ExitCode.OK;
    }
    return best.health().is(Verdict.DEGRADED) ? ExitCodes.DEGRADED : ExitCodes.UNAVAILABLE;
  }

  /**
   * Asks every node, because a node that is cut off considers the cluster unavailable. Returns at
   * least one report.
   */
  private List<Report> fetch() {
    HttpNodes nodes = access().nodes();
    List<Report> reports =
        NodeAnswers.ask(nodes, nodes.addresses(), timeout(), "GET", PATH, null, HealthJson.class)
            .stream()
            .flatMap(
                answer -> answer.body().map(health -> new Report(health, answer.json())).stream())
            .toList();
    if (!reports.isEmpty()) {
      return reports;
    }
    // This request retries until the timeout, and explains a failure.
    HttpAnswer answer = ask("GET", PATH);
    return List.of(new Report(answer.expect(HealthJson.class), answer.json()));
  }

  /**
   * Collects the notices of all nodes with their JSON, because only a node itself knows what its
   * cluster file says.
   */
  private static Map<Finding, JsonNode> notices(Report first, List<Report> all) {
    Set<String> problems = new HashSet<>();
    Map<Finding, JsonNode> notices = new LinkedHashMap<>();
    for (Report report : Stream.concat(Stream.of(first), all.stream()).toList()) {
      List<Finding> own = report.health().notices();
      for (int i = 0; i < own.size(); i++) {
        if (problems.add(own.get(i).problem())) {
          notices.put(own.get(i), report.json().required("notices").required(i));
        }
      }
    }
    return notices;
  }

  private static Finding leftOut(HealthJson foreign, HealthJson shown) {
    return new Finding(
        "other_cluster",
        foreign.node(),
        "This report describes cluster %s. %s answers for cluster %s, which is %s."
            .formatted(shown.clusterId(), foreign.node(), foreign.clusterId(), foreign.verdict()),
        "Keep the data of both, and see \"Nodes of two clusters\" in docs/operate/recovery.md.");
  }

  private int canStop(Report report, String name) {
    List<MemberHealth> members = report.health().members();
    MemberHealth member =
        members.stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
    if (member == null) {
      String names = String.join(", ", members.stream().map(MemberHealth::name).toList());
      return fail(ExitCodes.NOT_FOUND, name + " is not a member; the members are " + names);
    }
    String obstacle = member.cannotStop();
    ObjectNode json = JsonOutput.object().put("member", name).put("canStop", obstacle == null);
    json.put("reason", obstacle).set("findings", report.json().required("findings"));
    if (obstacle == null) {
      return print(json, name + " can be stopped now.");
    }
    List<String> lines = findings(report.health().findings());
    lines.add(name + " cannot be stopped now: " + obstacle + ".");
    print(json, ProgramName.CURRENT.adapt(String.join(System.lineSeparator(), lines)));
    return ExitCodes.CONDITION_FAILED;
  }

  private static String text(HealthJson health, Collection<Finding> notices) {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("NODE", "KIND", "STATE", "VOTES", "SLOTS BEHIND", "LAST BACKUP", "CAN STOP"));
    for (MemberHealth member : health.members()) {
      Long age = member.backupAgeSeconds();
      table.add(
          List.of(
              member.name(),
              member.kind().label(),
              StateNames.of(health, member.name()),
              member.votes() ? "yes" : "no",
              Objects.toString(member.slotsBehind(), "-"),
              age == null ? "-" : age / 60 + " min ago",
              member.cannotStop() == null ? "yes" : "no"));
    }
    List<String> lines = new ArrayList<>(List.of(health.summary()));
    lines.addAll(findings(health.findings()));
    lines.addAll(findings(notices));
    lines.addAll(List.of("", Table.render(table)));
    return String.join(System.lineSeparator(), lines);
  }

  private static List<String> findings(Collection<Finding> listed) {
    List<String> lines = new ArrayList<>();
    for (Finding finding : listed) {
      lines.add("- " + finding.problem());
      lines.add("  " + finding.action());
    }
    return lines;
  }
}
