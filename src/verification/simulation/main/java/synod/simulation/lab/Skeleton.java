package synod.simulation.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Derives the student's files from the shipped source, so that the algorithm has only one copy. */
final class Skeleton {
  static final String UNWRITTEN = " is not written yet";

  /** The deciding methods of each class, with the number of their parameters. */
  static final Map<String, Set<String>> EMPTIED =
      Map.of(
          "Acceptor", Set.of("prepare/1", "accept/1", "promise/1"),
          "Phase1", Set.of("prepare/0", "promised/2", "hasQuorum/0", "result/0"),
          "Phase2", Set.of("proposeReported/0", "proposeNew/1", "accepted/3", "announcement/0"),
          "Learner", Set.of("accepted/1", "chosen/1", "next/0", "holdsChosenValue/1"));

  private Skeleton() {}

  /** Takes the directory of the shipped source. */
  public static void main(String[] args) throws IOException {
    for (String type : EMPTIED.keySet()) {
      SourceFile shipped = SourceFile.read(Path.of(args[0], type + ".java"));
      Files.writeString(Path.of("src", type + ".java"), empty(type, shipped));
    }
  }

  private static String empty(String type, SourceFile source) {
    Set<String> missing = new HashSet<>(EMPTIED.get(type));
    StringBuilder text = new StringBuilder();
    int copied = 0;
    for (SourceFile.Method method : source.methods()) {
      if (missing.remove(method.name() + "/" + method.parameters())) {
        text.append(source.text(), copied, method.start())
            .append("{\n    throw new UnsupportedOperationException(\"")
            .append(type + "." + method.name() + UNWRITTEN)
            .append("\");\n  }");
        copied = method.end();
      }
    }
    if (!missing.isEmpty()) {
      throw new IllegalStateException(type + " no longer has the methods " + missing);
    }
    return text + source.text().substring(copied);
  }
}
