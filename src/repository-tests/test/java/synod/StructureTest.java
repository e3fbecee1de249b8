package synod;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the size and shape of the main code of all modules. Generated code is not checked. */
class StructureTest {
  private static final int MAX_METHOD_LINES = 60;

  private static List<SourceFile> sources;

  /** The simulation is exempt from the rules about class names and package cycles. */
  private static List<SourceFile> simulation;

  @BeforeAll
  static void parse() throws IOException {
    sources = SourceFile.parse(SourceFile.mainCode());
    simulation = SourceFile.parse(SourceFile.simulationCode());
    assertThat(sources).extracting(SourceFile::name).contains("Acceptor", "Main");
  }

  /** Akka's packages are exempt: Synod has one class there, but does not own the package. */
  @Test
  void everyPackageIsDescribed() {
    List<String> described =
        all()
            .filter(source -> source.name().equals("package-info"))
            .map(SourceFile::packageName)
            .toList();
    assertThat(all().map(SourceFile::packageName).filter(name -> !name.startsWith("akka.")))
        .as("packages, each of which needs a package-info.java")
        .isSubsetOf(described);
  }

  @Test
  void classNamesAreUnique() {
    Map<String, Long> counts = types().collect(groupingBy(SourceFile::name, counting()));
    counts.values().removeIf(count -> count == 1);
    assertThat(counts).as("names of several top-level classes").isEmpty();
  }

  @Test
  void packagesFormNoCycle() {
    Map<String, Set<String>> uses = new HashMap<>();
    for (SourceFile source : sources) {
      Set<String> used = uses.computeIfAbsent(source.packageName(), name -> new HashSet<>());
      used.addAll(source.usedPackages());
      used.remove(source.packageName());
    }
    assertThat(uses.keySet().stream().filter(name -> dependsOnItself(name, uses)))
        .as("packages in a cycle")
        .isEmpty();
  }

  @Test
  void methodsAreShort() {
    assertThat(aboveTheLimit()).as("methods above %d lines", MAX_METHOD_LINES).isEmpty();
  }

  private static Stream<SourceFile> all() {
    return Stream.concat(sources.stream(), simulation.stream());
  }

  private static Stream<SourceFile> types() {
    return sources.stream().filter(source -> !source.name().equals("package-info"));
  }

  private static boolean dependsOnItself(String start, Map<String, Set<String>> uses) {
    Set<String> reached = new HashSet<>();
    Deque<String> queue = new ArrayDeque<>(uses.get(start));
    while (!queue.isEmpty()) {
      String next = queue.remove();
      if (reached.add(next)) {
        queue.addAll(uses.getOrDefault(next, Set.of()));
      }
    }
    return reached.contains(start);
  }

  /** Returns the lengths of the methods that exceed the limit, keyed by {@code File.method}. */
  private static Map<String, Integer> aboveTheLimit() {
    Map<String, Integer> lengths = new TreeMap<>();
    for (SourceFile source : all().toList()) {
      for (Map.Entry<String, Integer> method : source.methodLines().entrySet()) {
        if (method.getValue() > MAX_METHOD_LINES) {
          lengths.put(source.name() + "." + method.getKey(), method.getValue());
        }
      }
    }
    return lengths;
  }
}
