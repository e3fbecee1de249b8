package synod.teaching.sandbox;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.cli.io.JsonOutput;

/**
 * The browser interface of the sandbox. The page contains no Paxos logic and only displays the
 * results from {@link Sandbox}. Cluster nodes do not serve the page or its data.
 */
public final class SandboxPage {
  /**
   * Maximum number of steps in a schedule. The limit is needed because every prefix of the schedule
   * is executed.
   */
  private static final int STEPS_MAX = 30;

  /** A schedule, with the outcome of each of its prefixes, starting with the empty prefix. */
  record Play(
      String rule,
      String instead,
      String why,
      List<String> steps,
      List<Sandbox.Outcome> broken,
      List<Sandbox.Outcome> kept) {}

  private SandboxPage() {}

  /** Starts the page's server. */
  public static PageServer serve() throws IOException {
    return new PageServer(
        Map.of("/", "/page/sandbox.html"),
        query ->
            new ByteArrayInputStream(
                JsonOutput.tree(play(query)).toString().getBytes(StandardCharsets.UTF_8)));
  }

  private static Play play(Map<String, String> query) {
    Rule rule = Rule.named(query.getOrDefault("rule", ""));
    String text = query.getOrDefault("schedule", "").strip();
    List<Step> steps =
        text.matches("\\d{1,18}")
            ? Step.draw(Long.parseLong(text))
            : Step.parse(text.isEmpty() ? example(rule) : text);
    if (steps.size() > STEPS_MAX) {
      throw new IllegalArgumentException(
          "the page plays up to " + STEPS_MAX + " steps; \"synod sandbox --steps\" plays more");
    }
    return new Play(
        rule.text,
        rule.broken,
        rule.why,
        steps.stream().map(Step::toString).toList(),
        outcomes(steps, rule),
        outcomes(steps, null));
  }

  /** Returns a short schedule in which the first write is lost if the given rule is broken. */
  private static String example(Rule rule) {
    return switch (rule) {
      case MEMORY -> "p leads A B, p writes A B, B restarts, q leads B C, q writes B C";
      case PROMISE -> "p leads A B, q leads B C, p writes A B, q writes B C";
      case VALUE -> "p leads A B, p writes A B, q leads B C, q writes B C";
      case MAJORITY -> "p leads A B, p writes A B, q leads C, q writes C";
    };
  }

  private static List<Sandbox.Outcome> outcomes(List<Step> steps, @Nullable Rule broken) {
    return IntStream.rangeClosed(0, steps.size())
        .mapToObj(count -> Sandbox.play(steps.subList(0, count), broken))
        .toList();
  }
}
