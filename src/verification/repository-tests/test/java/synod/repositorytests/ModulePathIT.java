package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import synod.testsupport.DownstreamBuild;
import synod.testsupport.RemoteGateway;
import synod.testsupport.Repository;

/** Runs a modular application that has only the client and its dependencies. */
@Tag("projects")
class ModulePathIT {
  private static final String MAIN =
      """
      package app;

      public class Main {
        public static void main(String[] args) {
          try (var client = synod.client.SynodClient.connect(args)) {
            System.out.println("applied: " + client.put("key", "value").block().isApplied());
          } catch (IllegalStateException e) {
            System.out.println(e.getMessage());
          }
        }
      }
      """;

  @ParameterizedTest
  @CsvSource({"requires org.slf4j;, applied: true", "'', add \"requires org.slf4j;\""})
  void theClientWorksOrNamesTheMissingModule(
      String requires, String printed, @TempDir Path directory) throws Exception {
    Path module = directory.resolve("module-info.java");
    Files.writeString(module, "module app { requires synod.client; " + requires + " }");
    Path main = Files.writeString(directory.resolve("Main.java"), MAIN);
    Path classes = directory.resolve("classes");
    Path slf4j = Path.of(Logger.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String path =
        String.join(
            File.pathSeparator,
            jar("client"),
            jar("model"),
            jar("logging"),
            jar("platform"),
            slf4j.toString());
    String[] javac = {"-p", path, "-d", classes.toString(), module.toString(), main.toString()};
    assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, javac))
        .isZero();

    try (RemoteGateway store = RemoteGateway.store()) {
      String[] command = {
        DownstreamBuild.java(),
        DownstreamBuild.SHORT_LIVED,
        "--module-path=" + path + File.pathSeparator + classes,
        "--module=app/app.Main",
        "127.0.0.1:" + store.port()
      };
      assertThat(DownstreamBuild.run(directory, command)).contains(printed);
    }
  }

  private static String jar(String module) throws Exception {
    return DownstreamBuild.jar(Repository.module(module)).toString();
  }
}
