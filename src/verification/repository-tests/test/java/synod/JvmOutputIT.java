package synod;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testsupport.Repository;

/**
 * Tests that the launchers keep the JVM's own output out of a command's data. They start a real
 * JVM, with a program that only prints one word.
 */
class JvmOutputIT {
  /** Flags that cause a warning while Java reads them, a later warning, a log and a listing. */
  private static final String NOISY =
      "-Xlog:gc+jni+cds -Xmn256m -Xlog:gc+init -XX:+PrintCommandLineFlags";

  @TempDir private static Path unpacked;

  @BeforeAll
  static void unpack() throws IOException {
    Path scripts = Files.createDirectory(unpacked.resolve("scripts"));
    for (String script : PackageContentsTest.scripts()) {
      Files.copy(Repository.path("scripts", script), scripts.resolve(script));
    }
    Path source =
        Files.writeString(
            unpacked.resolve("Main.java"),
            "package synod.cli; class Main { void main() { IO.print(\"data\"); } }");
    tool("javac", "-proc:none", "-d", unpacked.toString(), source.toString());
    tool("jar", "cf", unpacked.resolve("synod.jar").toString(), "-C", unpacked.toString(), "synod");
  }

  private static void tool(String name, String... arguments) {
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"SYNOD_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
  void warningsGoToStandardErrorWhicheverVariableCausesThem(String variable) throws Exception {
    assertThat(output(variable, NOISY, "synod", "export")).isEqualTo("data");
    assertThat(unpacked.resolve("err")).content().contains("[warning][logging]", "[warning][gc");

    assertThat(output(variable, "-verbose:gc", "synod", "export")).isEqualTo("data");
  }

  @ParameterizedTest
  @ValueSource(strings = {"synod backup file", "synod node --help", "etcd --version"})
  void thatHoldsForCommandsWithOtherFlags(String command) throws Exception {
    assertThat(output("SYNOD_JAVA_OPTS", NOISY, command.split(" "))).isEqualTo("data");
  }

  @Test
  void theOutputOfARunningNodeIsItsLog() throws Exception {
    assertThat(output("JAVA_TOOL_OPTIONS", "-Xlog:gc", "synod", "node")).contains("[info][gc]");
  }

  private static String output(String variable, String flags, String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.command().set(0, unpacked.resolve("scripts").resolve(command[0]).toString());
    builder.environment().keySet().removeIf(name -> name.matches("SYNOD_.*|.*JAVA.*_OPTIONS"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put(variable, flags);
    Process process = builder.redirectError(unpacked.resolve("err").toFile()).start();
    String output = process.inputReader().readAllAsString();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
