package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testsupport.Repository;

/**
 * Runs the shell commands of a document in their order. Each must succeed, unless its line ends
 * with "# fails". A block after the comment {@code <!-- not run: REASON -->} is left out.
 *
 * <p>The commands use fixed ports, so they run in their own network namespace. They also have their
 * own process namespace, whose end stops every process that they started. The test needs root, and
 * etcdctl on the PATH.
 */
@Tag("nightly")
@Tag("alone")
class DocumentedCommandsIT {
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)(<!-- not run: [^\n]*\n)?^```sh\n(.*?)^```$");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/learn/tutorial.md"})
  void everyCommandWorksAsPrinted(String document) throws Exception {
    List<String> blocks =
        BLOCK
            .matcher(Files.readString(Repository.path(document)))
            .results()
            .filter(block -> block.group(1) == null)
            .map(block -> block.group(2).replaceAll("(?m)^(.*) # fails$", "if $1; then false; fi"))
            .toList();
    assertThat(blocks).isNotEmpty();
    for (String name : List.of("scripts", "examples", "target")) {
      Files.createSymbolicLink(directory.resolve(name), Repository.path(name));
    }
    Files.writeString(
        directory.resolve("commands"), "ip link set lo up\n" + String.join("", blocks));

    Path output = directory.resolve("output");
    ProcessBuilder shell =
        new ProcessBuilder(
                "unshare --net --pid --mount-proc --kill-child bash -ex commands".split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    shell.environment().put("SYNOD_BUILD", "never");
    Process process = shell.start();
    try {
      boolean ended = process.waitFor(10, TimeUnit.MINUTES);
      assertThat(ended && process.exitValue() == 0).as(Files.readString(output)).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
