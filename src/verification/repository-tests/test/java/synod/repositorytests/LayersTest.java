package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.xpath.XPathExpressionException;
import org.junit.jupiter.api.Test;
import synod.testsupport.Repository;

/** The groups under {@code src} are layers, as {@code src/README.md} describes. */
class LayersTest {
  private static final List<String> LOWEST_FIRST =
      List.of("core", "service", "libraries", "product", "verification");

  private static final String ARTIFACT = "/*/*[name()='artifactId']";

  private static final String MODULE_NAME = "//*[name()='module.name']";

  /** The modules whose package is part of the supported API, and has another name. */
  private static final Map<String, String> SUPPORTED_NAMES =
      Map.of("actor-testkit", "actorkit", "client-akka", "akka");

  /** Includes the dependencies in profiles, but not the managed versions that the BOM lists. */
  private static final String DEPENDENCIES_OUTSIDE_TESTS =
      "//*[name()='dependency'][not(ancestor::*[name()='dependencyManagement'])]"
          + "[not(*[name()='scope']='test')]/*[name()='artifactId'][starts-with(., 'synod-')]";

  @Test
  void everyGroupIsALayer() {
    assertThat(Repository.modules()).map(LayersTest::group).hasSameElementsAs(LOWEST_FIRST);
  }

  @Test
  void onlyTestsDependOnAHigherLayer() throws XPathExpressionException {
    Map<String, Path> modules = new HashMap<>();
    for (Path module : Repository.modules()) {
      modules.put(Poms.select(module.resolve("pom.xml"), ARTIFACT).get(0), module);
    }
    List<Dependency> dependencies = new ArrayList<>();
    for (Path module : Repository.modules()) {
      for (String artifact : Poms.select(module.resolve("pom.xml"), DEPENDENCIES_OUTSIDE_TESTS)) {
        dependencies.add(new Dependency(module, modules.get(artifact)));
      }
    }

    assertThat(dependencies).isNotEmpty();
    assertThat(dependencies)
        .filteredOn(Dependency::pointsUpwards)
        .as("dependencies on a higher layer")
        .isEmpty();
  }

  /** A reader who sees an import then knows its module, and no package is split between two. */
  @Test
  void everyModuleHasOneRootPackageWithItsName() throws IOException, XPathExpressionException {
    for (Path module : Repository.modules()) {
      String name = module.getFileName().toString();
      for (Path sources : sourceDirectories(module)) {
        String root = Poms.select(module.resolve("pom.xml"), MODULE_NAME).getFirst();
        assertThat(root.replace(".", ""))
            .isEqualTo("synod" + SUPPORTED_NAMES.getOrDefault(name, name.replace("-", "")));
        try (Stream<Path> files = Files.walk(sources)) {
          assertThat(files.filter(Files::isRegularFile))
              .filteredOn(file -> !file.startsWith(sources.resolve(root.replace('.', '/'))))
              .as("files outside %s", root)
              .isEmpty();
        }
      }
    }
  }

  private static List<Path> sourceDirectories(Path module) {
    return Stream.of("main/java", "test/java")
        .map(module::resolve)
        .filter(Files::isDirectory)
        .toList();
  }

  private static String group(Path module) {
    return module.getParent().getFileName().toString();
  }

  private record Dependency(Path from, Path to) {
    boolean pointsUpwards() {
      return LOWEST_FIRST.indexOf(group(to)) > LOWEST_FIRST.indexOf(group(from));
    }
  }
}
