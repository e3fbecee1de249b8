package synod.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds etcd's programs at $ETCD_BIN, or else gets them with {@code scripts/dev/get-etcd}. */
public final class EtcdPrograms {
  private EtcdPrograms() {}

  /**
   * @param name {@code etcd} or {@code etcdctl}
   * @param scratch a directory for the script's messages
   */
  public static Path find(String name, Path scratch) throws IOException {
    String bin = System.getenv("ETCD_BIN");
    if (bin == null) {
      Process script =
          new ProcessBuilder(Repository.path("scripts/dev/get-etcd").toString())
              .redirectError(scratch.resolve("get").toFile())
              .start();
      bin = new String(script.getInputStream().readAllBytes(), UTF_8).strip();
      assertThat(bin)
          .withFailMessage(
              "scripts/dev/get-etcd failed: %s", Files.readString(scratch.resolve("get")))
          .isNotEmpty();
    }
    Path etcd = Files.isDirectory(Path.of(bin)) ? Path.of(bin, "etcd") : Path.of(bin);
    Path program = name.equals("etcd") ? etcd : etcd.resolveSibling(name);
    assertThat(program).as("%s 3.5 in the directory that ETCD_BIN names", name).isExecutable();
    return program;
  }
}
