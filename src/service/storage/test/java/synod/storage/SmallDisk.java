package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A RAM disk that a test can fill. */
public record SmallDisk(Path path) implements AutoCloseable {
  public static final int BYTES = 96 << 20;

  /** Mounts a disk below the directory. That requires root, so the test is aborted if it fails. */
  public static SmallDisk mountIn(Path directory) throws IOException {
    Path path = Files.createDirectory(directory.resolve("disk"));
    String problem =
        run("mount", "-t", "tmpfs", "-o", "size=" + BYTES, "synod-test", path.toString());
    if (!problem.isEmpty()) {
      abort("no small disk can be made here, so full ones are not tested: " + problem);
    }
    return new SmallDisk(path);
  }

  public long freeBytes() {
    return path.toFile().getUsableSpace();
  }

  /** Resizes the disk so that this many bytes are free. */
  public void leaveFree(long bytes) throws IOException {
    long size = path.toFile().getTotalSpace() - freeBytes() + bytes;
    assertThat(run("mount", "-o", "remount,size=" + size, path.toString())).isEmpty();
  }

  @Override
  public void close() throws IOException {
    assertThat(run("umount", "--lazy", path.toString())).isEmpty();
  }

  /**
   * @return the command's output if the command failed
   */
  private static String run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    int code = process.onExit().join().exitValue();
    return code == 0 ? "" : said + " (exit code " + code + ")";
  }
}
