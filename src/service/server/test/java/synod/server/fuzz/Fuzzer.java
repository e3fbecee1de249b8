package synod.server.fuzz;

import com.code_intelligence.jazzer.api.Jazzer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import synod.node.maintenance.AkkaFuzzTargets;
import synod.testsupport.FuzzTarget;

/** The entry points of {@code scripts/dev/fuzz}. Jazzer finds and calls these methods by name. */
public final class Fuzzer {
  private static final int STEPS = 1_000;

  private static final int OUTCOMES = 32;

  private static FuzzTarget target;

  /** The largest fraction of the memory allocation limit that any input has used so far. */
  private static double largest;

  private Fuzzer() {}

  /**
   * @param arguments the target's name, and the directory into which its corpus is unpacked
   */
  public static void fuzzerInitialize(String[] arguments) throws IOException {
    target =
        Corpus.targets(new AkkaFuzzTargets()).stream()
            .filter(each -> each.name().equals(arguments[0]))
            .findFirst()
            .orElseThrow();
    List<byte[]> inputs = Corpus.inputs(target);
    for (int i = 0; i < inputs.size(); i++) {
      Files.write(Path.of(arguments[1], "seed-" + i), inputs.get(i));
    }
  }

  /**
   * Runs one input. If the input allocates a larger share of its memory limit than any earlier
   * input, it counts as new coverage.
   */
  public static void fuzzerTestOneInput(byte[] input) {
    try {
      double share = target.check(input, largest);
      largest = Math.max(largest, share);
      Jazzer.maximize((long) (share * STEPS), 0, STEPS, STEPS, outcome(input));
    } catch (Error e) {
      System.err.println("Add to " + Corpus.file(target) + ": " + Corpus.line(input));
      throw e;
    }
  }

  /**
   * Classifies an input by the reason for its rejection. The fuzzer tracks the highest memory
   * allocation per category, so that one expensive but valid input does not hide increases in other
   * categories.
   */
  private static int outcome(byte[] input) {
    try {
      target.parser().parse(input);
      return OUTCOMES;
    } catch (Exception e) {
      int letters = String.valueOf(e.getMessage()).chars().filter(Character::isLetter).sum();
      return letters % OUTCOMES;
    }
  }
}
