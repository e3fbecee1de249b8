package synod.torture.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.io.CommandFailedException;

/** Tests simulated power loss on disks, if this machine allows loop devices. */
class LoopDiskIT {
  @TempDir Path directory;
  private Path disk;
  private Disks disks;

  @BeforeEach
  void mount() {
    disk = directory.resolve("n1");
    try {
      disks = Disks.mount("synod-test", Map.of("n1", disk), 32 << 20, true);
    } catch (CommandFailedException e) {
      abort("no loop devices here: " + e.getMessage());
    }
  }

  @AfterEach
  void unmount() {
    if (disks != null) {
      disks.close();
    }
  }

  @Test
  void aPowerLossKeepsOnlyWhatWasSynced() throws IOException {
    Path log = Files.writeString(disk.resolve("log"), "synced");
    try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
      file.force(true);
    }
    Files.writeString(log, " and more", StandardOpenOption.APPEND);

    disks.cutPower("n1");

    assertThatThrownBy(() -> Files.writeString(disk.resolve("later"), "x"))
        .isInstanceOf(IOException.class);
    assertThat(disks.restorePower("n1")).isTrue();
    assertThat(log).hasContent("synced");
  }

  @Test
  void itIsFilledAndFreedLikeARamDisk() {
    disks.fill("n1", 2 << 20);
    assertThat(disks.usable("n1")).isBetween(1L << 20, 2L << 20);
    disks.fill("n1", 0);
    assertThat(disks.usable("n1")).isLessThan(256 << 10);
    disks.free("n1");
    assertThat(disks.usable("n1")).isGreaterThan(16 << 20);
  }

  @Test
  void closingLeavesNoMountAndNoImage() throws IOException {
    disks.close();

    assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain(disk.toString());
    assertThat(directory.toFile().list()).containsExactly("n1");
  }
}
