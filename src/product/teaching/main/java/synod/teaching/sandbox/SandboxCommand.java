package synod.teaching.sandbox;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.cli.io.AddedCommand;

/**
 * {@code synod sandbox}: runs the same schedule twice, first with a Paxos rule broken and then with
 * the rule obeyed.
 */
@Command(
    name = "sandbox",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Show how an acknowledged write is lost when a rule of Paxos is broken.",
      "Runs entirely in this process, with three acceptors in memory. No cluster is contacted."
    })
public final class SandboxCommand implements AddedCommand {
  /** Maximum number of seeds to print. */
  private static final int LISTED = 10;

  @Spec private CommandSpec spec;

  @Option(
      names = "--break",
      paramLabel = "RULE",
      defaultValue = "memory",
      description = "The rule to break: memory, promise, value or majority (${DEFAULT-VALUE}).")
  private String rule;

  @ArgGroup private Choice choice = new Choice();

  /** Mutually exclusive options that select the schedules to run. */
  private static final class Choice {
    @Option(
        names = "--seed",
        paramLabel = "N",
        description =
            "Play the schedule of this seed. Defaults to the first seed that loses a write.")
    private Long seed;

    @Option(
        names = "--steps",
        paramLabel = "STEPS",
        description =
            "Play your own schedule, such as \"p leads A B, p writes A B, B restarts\": the proposers p and q"
                + " reach only the acceptors listed in the step, out of A, B and C. \"B wiped\" restarts B with an empty disk.")
    private String steps;

    @Option(
        names = "--count",
        paramLabel = "N",
        description = "Run seeds 1 to N, and list the seeds that lose a write.")
    private int count;

    @Option(names = "--page", description = "Serve a web page for choosing and watching schedules.")
    private boolean page;
  }

  private final PrintStream out = System.out;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Rule broken = parse("--break", () -> Rule.named(rule));
    if (choice.page) {
      try (PageServer server = SandboxPage.serve()) {
        server.serveUntilEnded("#" + broken);
      }
      return 0;
    }
    if (choice.count > 0) {
      List<String> losing =
          LongStream.rangeClosed(1, choice.count)
              .filter(seed -> loses(seed, broken))
              .mapToObj(Long::toString)
              .toList();
      out.printf(
          "%d of %d seeds lose an acknowledged write%s%s%s%n",
          losing.size(),
          choice.count,
          losing.isEmpty() ? "" : ": ",
          losing.stream().limit(LISTED).collect(Collectors.joining(" ")),
          losing.size() > LISTED ? " ..." : "");
      return 0;
    }
    List<Step> schedule = schedule(broken);
    Sandbox.Outcome without = Sandbox.play(schedule, broken);
    out.println("The rule: " + broken.text);
    out.println("Broken: " + broken.broken);
    out.println("Schedule: " + Step.text(schedule));
    print("WITHOUT THE RULE", without);
    Sandbox.Outcome with = Sandbox.play(schedule, null);
    if (with.equals(without)) {
      out.println("With the rule, this schedule runs in the same way.");
    } else {
      print("THE SAME SCHEDULE WITH THE RULE", with);
    }
    if (!without.lost().isEmpty()) {
      out.println();
      out.println("Why: " + broken.why);
    }
    return 0;
  }

  private <T> T parse(String option, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), option + ": " + e.getMessage(), e);
    }
  }

  private List<Step> schedule(Rule broken) {
    if (choice.steps != null) {
      return parse("--steps", () -> Step.parse(choice.steps));
    }
    long seed =
        choice.seed != null
            ? choice.seed
            : LongStream.iterate(1, next -> next + 1)
                .filter(each -> loses(each, broken))
                .findFirst()
                .orElseThrow();
    out.println("Seed: " + seed);
    return Step.draw(seed);
  }

  private static boolean loses(long seed, Rule broken) {
    return !Sandbox.play(Step.draw(seed), broken).lost().isEmpty();
  }

  private void print(String title, Sandbox.Outcome outcome) {
    out.println();
    out.println(title);
    outcome.story().forEach(out::println);
    out.println();
    out.println(
        "A last leader asks all acceptors, and completes the log: "
            + (outcome.log().isEmpty() ? "empty" : String.join(", ", outcome.log())));
    String lost = String.join(", ", outcome.lost());
    out.println(
        lost.isEmpty()
            ? "No acknowledged write is lost."
            : "LOST: " + lost + ", although it was acknowledged to the client.");
  }
}
