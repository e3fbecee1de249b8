package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.request.Outcome;
import synod.node.health.ClusterHealth.Finding;
import synod.paxos.Role;

/** Tests a cluster file on a file server that hangs, which a named pipe imitates. */
class HangingFileClusterIT {
  @Test
  void aNodeNamesTheFileRestartsItsAcceptorAndStops(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("n1.conf");
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    // Reads of the pipe block until this writer is closed.
    RandomAccessFile writer = new RandomAccessFile(pipe.toFile(), "rw");
    TestCluster cluster = new TestCluster(directory, 1, "");
    try {
      cluster.listOnly("n1", 1);
      cluster.startAll();
      Files.move(pipe, file, StandardCopyOption.ATOMIC_MOVE);

      TestCluster.await(() -> !problems(cluster).isEmpty(), "the file is reported");
      assertThat(problems(cluster)).containsExactly("n1 is blocked on I/O to " + file + ".");
      cluster.kill("n1", Role.ACCEPTOR, Duration.ofMillis(1));
      TestCluster.await(
          () -> cluster.put("n1", "k", "v") instanceof Outcome.Written, "a write succeeds");
      cluster.stop("n1");
    } finally {
      // Reads that have begun end with the writer, and no further read must find the pipe.
      Files.deleteIfExists(file);
      writer.close();
      cluster.close();
    }
  }

  private static List<String> problems(TestCluster cluster) {
    return cluster.health("n1").findings().stream()
        .filter(finding -> finding.check().equals("file"))
        .map(Finding::problem)
        .toList();
  }
}
