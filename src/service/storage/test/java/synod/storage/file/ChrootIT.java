package synod.storage.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.ChildProcesses;

/** Measures the free space in a chroot whose root is not a mount point. This requires root. */
@EnabledOnOs(OS.LINUX)
class ChrootIT {
  /** The mounts exist only in the private namespace of the process. */
  private static final String ENTER =
      """
      for part in /*/; do mkdir ".$part" && mount --rbind "$part" ".$part"; done
      mkdir synod-data
      exec chroot . "$@"
      """;

  static final class Measure {
    public static void main(String[] arguments) {
      System.out.println("low: " + DiskSpace.of(Path.of("/synod-data"), 1).measure().low());
    }
  }

  @Test
  void theFreeSpaceIsKnownWithoutAMountPoint(@TempDir Path root) throws Exception {
    assumeTrue(
        new ProcessBuilder("unshare", "--mount", "true").start().waitFor() == 0, "needs root");
    List<String> command = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", ENTER, "sh"));
    command.addAll(
        ChildProcesses.java("-cp", System.getProperty("java.class.path"), Measure.class.getName()));

    Process process =
        new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true).start();

    assertThat(process.getInputStream()).asString(UTF_8).contains("low: false");
    assertThat(process.waitFor()).isZero();
  }
}
