package synod.repositorytests;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.cli.Main;
import synod.testsupport.Repository;

/**
 * Checks the texts of the package against its contents, as the assembly descriptor lists them. The
 * package need not be built.
 */
class PackageContentsTest {
  private static final Pattern SCRIPT = Pattern.compile("scripts/([\\w./-]*\\w)");
  private static final Pattern JAVA_COMMENT = Pattern.compile("(?m)^\\s*(/?\\*|//).*$");
  private static final List<String> MODULES =
      List.of(
          "access",
          "admin",
          "api-etcd",
          "api-http",
          "checker",
          "cli",
          "client",
          "client-akka",
          "logging",
          "membership",
          "model",
          "net",
          "node",
          "storage",
          "paxos",
          "platform",
          "server",
          "store");

  /** Returns the names of the files in the package's directory {@code scripts}. */
  static List<String> scripts() throws IOException {
    return included()
        .filter(name -> Files.isRegularFile(Repository.path("scripts", name)))
        .toList();
  }

  @Test
  void noShippedScriptCanBuild() throws IOException {
    assertThat(scripts()).contains("synod", "etcd", "archive", "lib.sh");
    for (String script : scripts()) {
      assertThat(Files.readString(Repository.path("scripts", script)))
          .as(script)
          .doesNotContainPattern("(?i)mvn|maven|javac|SYNOD_BUILD\\b|ensure_");
    }
  }

  @Test
  void deployInstallsEveryShippedScript() throws IOException {
    String deploy = Files.readString(Repository.path("scripts/deploy"));

    assertThat(deploy.replaceFirst("(?s).*PROGRAM_FILES=.*?\\{(.*?)}.*", "$1").split(","))
        .containsExactlyInAnyOrderElementsOf(scripts());
  }

  @Test
  void theProductMentionsOnlyScriptsThatItContains() throws IOException {
    List<Path> files = new ArrayList<>(program());
    files.addAll(below("src/product/dist/main"));
    files.addAll(below("src/product/dist/helm"));
    scripts().forEach(script -> files.add(Repository.path("scripts", script)));
    included().filter(name -> name.endsWith(".conf")).map(Repository::path).forEach(files::add);

    assertThat(find(files, SCRIPT, isMissing())).isEmpty();
  }

  /** {@link synod.cli.io.ProgramName} recognizes a command by the quote before it. */
  @Test
  void messagesQuoteTheirCommands() throws IOException {
    String commands = String.join("|", Main.commandLine().getSubcommands().keySet());
    Pattern unquoted = Pattern.compile("(?<=[ (`]|(?<!\\\\)\")synod (" + commands + ")\\b");
    // The descriptions of metrics are not advice, and LocalCluster has its quotes in a text block.
    List<Path> files =
        program().stream()
            .filter(file -> file.toString().endsWith(".java"))
            .filter(
                file -> !file.endsWith("StatusMetrics.java") && !file.endsWith("LocalCluster.java"))
            .toList();

    assertThat(find(files, unquoted, match -> true)).isEmpty();
  }

  private static Predicate<MatchResult> isMissing() throws IOException {
    List<String> scripts = scripts();
    return script -> !scripts.contains(script.group(1));
  }

  private static Stream<String> included() throws IOException {
    return Pattern.compile("<include>(.*)</include>")
        .matcher(Files.readString(Repository.path("src/product/dist/main/package.xml")))
        .results()
        .map(include -> include.group(1));
  }

  /** Returns the sources and resources of the package's jars. */
  private static List<Path> program() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String module : MODULES) {
      files.addAll(below(Repository.module(module) + "/main"));
    }
    return files;
  }

  private static List<Path> below(String directory) throws IOException {
    try (Stream<Path> files = Files.walk(Repository.path(directory))) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  /** Returns the selected matches with their files. Comments in Java are skipped. */
  private static List<String> find(
      List<Path> files, Pattern pattern, Predicate<MatchResult> selected) throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : files) {
      String text = Files.readString(file, ISO_8859_1);
      if (file.toString().endsWith(".java")) {
        text = JAVA_COMMENT.matcher(text).replaceAll("");
      }
      pattern
          .matcher(text)
          .results()
          .filter(selected)
          .forEach(match -> found.add(file + ": " + match.group()));
    }
    return found;
  }
}
