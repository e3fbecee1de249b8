package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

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
 * Tests that the launchers keep the JVM's own output out of a command's data, and that the AOT
 * cache never stops a start. They start a real JVM, with a program that only prints one word.
 */
class JvmOutputIT {
  /** Flags that cause a warning while Java reads them, a later warning, a log and a listing. */
  private static final String NOISY =
      "-Xlog:gc+jni+cds -Xmn256m -Xlog:gc+init -XX:+PrintCommandLineFlags";

  @TempDir private static Path unpacked;

  @BeforeAll
  static void unpack() throws Exception {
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
    // The cache must be usable by others, whatever the flags of its creator are.
    output("JAVA_TOOL_OPTIONS", "-Xshare:off", "archive");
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

  @ParameterizedTest
  @ValueSource(strings = {"synod export", "synod node", "synod node --local"})
  void oneCacheServesEveryLauncherAndHoldsNoMachineCode(String command) throws Exception {
    Path log = unpacked.resolve("aot.log");
    String flags = "-Xmx1g -Xlog:class+load,aot*:file=" + log + "::filecount=0";

    assertThat(output("SYNOD_JAVA_OPTS", flags, command.split(" "))).isEqualTo("data");

    assertThat(log)
        .content()
        .contains("synod.cli.Main source: shared objects file", "Using AOT-linked classes: true")
        .doesNotContain("(Code)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-Xshare:off",
        "-XX:SharedArchiveFile=missing.jsa",
        "-Xms2m",
        "-Xmx24m",
        "-Xmn47m",
        "-XX:NewRatio=1 -XX:+UseParallelGC",
        "-XX:+UseZGC",
        "-Xmx40g",
        "-XX:+UseCompactObjectHeaders",
        "--add-opens=java.base/java.lang=ALL-UNNAMED"
      })
  void flagsThatDoNotFitTheCacheStopNothingAndPrintNothing(String flags) throws Exception {
    assertThat(output("SYNOD_JAVA_OPTS", flags, "synod", "export")).isEqualTo("data");
    assertThat(unpacked.resolve("err")).isEmptyFile();
    assertThat(output("JAVA_TOOL_OPTIONS", flags, "synod", "export")).isEqualTo("data");
  }

  private static String output(String variable, String flags, String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.command().set(0, unpacked.resolve("scripts").resolve(command[0]).toString());
    builder.environment().keySet().removeIf(name -> name.matches("SYNOD_.*|.*JAVA.*_OPTIONS"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("SYNOD_CACHE", unpacked.resolve("cache").toString());
    builder.environment().put(variable, flags);
    Process process = builder.redirectError(unpacked.resolve("err").toFile()).start();
    String output = process.inputReader().readAllAsString();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
