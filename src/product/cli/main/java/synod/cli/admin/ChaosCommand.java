package synod.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.admin.http.ChaosRequest.Schedule;
import synod.admin.http.LocalChaos;
import synod.admin.status.StatusJson;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.io.JsonOutput;
import synod.cli.io.Table;
import synod.cli.remote.CurrentMembers;
import synod.cli.remote.CurrentMembers.Target;
import synod.cli.remote.HttpAddress;
import synod.cli.remote.NodeAnswers;
import synod.cli.remote.NodeAnswers.NodeAnswer;
import synod.platform.concurrent.Poll;

/** {@code chaos}: controls the nodes' chaos schedulers, and stops individual roles. */
@Command(
    name = "chaos",
    mixinStandardHelpOptions = true,
    subcommands = {
      ChaosCommand.On.class,
      ChaosCommand.Off.class,
      ChaosCommand.Status.class,
      ChaosCommand.Kill.class,
      ChaosCommand.Restart.class
    },
    synopsisSubcommandLabel = "on|off|status|kill|restart",
    description = "Inject failures by stopping roles, at random or on demand.")
public final class ChaosCommand {
  private static final String SCHEDULE = "/v1/chaos";
  private static final String KILL = "/v1/chaos/kill";
  private static final String RESTART = "/v1/chaos/restart";

  abstract static class Chaos extends EveryNodeCommand {
    /** Prints each node's answer, and returns the exit code. */
    final int report(List<NodeAnswer<LocalChaos.Done>> answers) {
      if (wantsJson()) {
        streams().line(json(answers).toString());
      } else {
        answers.stream()
            .flatMap(answer -> answer.body().stream())
            .forEach(done -> streams().line(done.detail()));
      }
      return complain(answers);
    }

    final HttpAddress member(String name) {
      List<Target> nodes = CurrentMembers.targets(access(), timeout());
      for (Target node : nodes) {
        if (node.address().name().equals(name) && node.problem().isPresent()) {
          throw new CommandFailedException(name + ": " + node.problem().get());
        }
      }
      return HttpAddress.named(name, nodes.stream().map(Target::address).toList());
    }

    final List<NodeAnswer<LocalChaos.Done>> order(
        HttpAddress node, String target, ObjectNode body) {
      return NodeAnswers.ask(
          access().nodes(), List.of(node), timeout(), "POST", target, body, LocalChaos.Done.class);
    }

    static ObjectNode json(List<? extends NodeAnswer<?>> answers) {
      ObjectNode json = JsonOutput.object();
      ArrayNode nodes = json.putArray("nodes");
      for (NodeAnswer<?> answer : answers) {
        ObjectNode node = nodes.addObject().put("name", answer.node().name());
        node.put("problem", answer.problem()).set("answer", answer.json());
      }
      return json;
    }
  }

  @Command(
      name = "on",
      description = {
        "Stop roles at random times, independently on each node. Replaces the previous schedule.",
        "For example: chaos on acceptors every 5s for 500ms..2s"
      })
  static final class On extends Chaos {
    @Parameters(
        arity = "0..*",
        paramLabel = "WORDS",
        description =
            "[ROLES|all] [every TIME] [for TIME[..TIME]]: The default role is acceptor. The"
                + " other defaults come from the node's configuration.")
    private List<String> words = List.of();

    @Override
    public int run() {
      return report(askAll("PUT", SCHEDULE, ChaosWords.schedule(words), LocalChaos.Done.class));
    }
  }

  @Command(
      name = "off",
      description = "End the random failures, and bring back all stopped roles now.")
  static final class Off extends Chaos {

    @Override
    public int run() {
      ObjectNode body = JsonOutput.object();
      body.putArray("roles");
      return report(askAll("PUT", SCHEDULE, body, LocalChaos.Done.class));
    }
  }

  @Command(name = "status", description = "Show each node's chaos schedule.")
  static final class Status extends Chaos {

    @Override
    public int run() {
      List<NodeAnswer<Schedule>> answers = askAll("GET", SCHEDULE, null, Schedule.class);
      print(json(answers), table(answers));
      return complain(answers);
    }

    private static String table(List<NodeAnswer<Schedule>> answers) {
      List<List<String>> lines = new ArrayList<>();
      lines.add(List.of("NODE", "STOPS", "EVERY", "FOR"));
      for (NodeAnswer<Schedule> answer : answers) {
        String node = answer.node().name();
        lines.add(
            answer
                .body()
                .map(schedule -> cells(node, schedule))
                .orElse(List.of(node, "-", "-", "-")));
      }
      return Table.render(lines);
    }

    private static List<String> cells(String node, Schedule schedule) {
      return List.of(
          node,
          schedule.roles().isEmpty() ? "nothing" : String.join(",", schedule.roles()),
          schedule.meanTimeBetweenFailures(),
          schedule.downtimeMin() + ".." + schedule.downtimeMax());
    }
  }

  /** The console also offers this command as {@code kill}. */
  @Command(
      name = "kill",
      description = {
        "Stop one role of one node now.",
        "A role that is already down gets the new downtime.",
        "For example: kill acceptor on n3 for 2s, or kill leader"
      })
  public static final class Kill extends Chaos {
    @Parameters(
        arity = "1..*",
        paramLabel = "WORDS",
        description =
            "ROLE on NODE [for TIME], or leader [for TIME] for the leader's proposer:"
                + " Without TIME, the node picks a random downtime from its"
                + " configured range.")
    private List<String> words;

    @Override
    public int run() {
      ObjectNode body = ChaosWords.kill(words);
      return report(
          order(ChaosWords.namesLeader(words) ? leader() : member(words.get(2)), KILL, body));
    }

    /** Waits for a leader, because an election may be in progress. */
    private HttpAddress leader() {
      return CancellableWaits.repeat(
              timeout(), Poll.INTERVAL, this::findLeader, Optional::isPresent)
          .orElseThrow(
              () ->
                  new CommandFailedException(
                      "none of the selected nodes answers as the leader. Check them with \"synod status\""));
    }

    /** A replaced leader may not know of its successor yet, so the highest round decides. */
    private Optional<HttpAddress> findLeader() {
      return CurrentMembers.statuses(access(), timeout()).stream()
          .filter(answer -> answer.body().filter(StatusJson::leading).isPresent())
          .max(
              Comparator.comparingLong(
                  answer ->
                      answer
                          .body()
                          .map(StatusJson::leader)
                          .map(ballot -> ballot.round())
                          .orElse(0L)))
          .map(NodeAnswer::node);
    }
  }

  @Command(
      name = "restart",
      description = {
        "Bring back a stopped role now, and wait until it has recovered.",
        "For example: chaos restart acceptor on n3"
      })
  static final class Restart extends Chaos {
    @Parameters(arity = "1..*", paramLabel = "WORDS", description = "ROLE on NODE")
    private List<String> words;

    @Override
    public int run() {
      String role = ChaosWords.restart(words).label();
      HttpAddress node = member(words.get(2));
      List<NodeAnswer<LocalChaos.Done>> answers =
          order(node, RESTART, JsonOutput.object().put("role", role));
      if (answers.get(0).isOk()
          && !CancellableWaits.until(timeout(), Poll.INTERVAL, () -> isUp(role, node))) {
        throw new CommandFailedException(
            "the %s of %s has not recovered yet. Check it with \"synod status\""
                .formatted(role, node.name()));
      }
      return report(answers);
    }

    private boolean isUp(String role, HttpAddress node) {
      return NodeAnswers.ask(
              access().nodes(),
              List.of(node),
              timeout(),
              "GET",
              "/v1/status",
              null,
              StatusJson.class)
          .get(0)
          .body()
          .filter(status -> status.isUp(role))
          .isPresent();
    }
  }
}
