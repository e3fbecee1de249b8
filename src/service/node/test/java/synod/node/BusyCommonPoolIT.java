package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.ChildProcesses;

/** Runs a node in a JVM whose application occupies every thread of the common pool. */
class BusyCommonPoolIT {
  @Test
  void aNodeAnswersAndStopsWithoutTheCommonPool(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("log");
    // With fewer than two threads, the JDK's stages would not use the pool.
    List<String> command =
        ChildProcesses.java(
            "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
            "-cp",
            System.getProperty("java.class.path"),
            BusyCommonPoolIT.class.getName(),
            directory.toString());
    try (ChildProcesses children = new ChildProcesses()) {
      children.start("node", new ProcessBuilder(command), log);

      children.get("node").waitFor(2, TimeUnit.MINUTES);

      assertThat(ChildProcesses.read(log)).contains("Tasks left in the pool: 0");
    }
  }

  public static void main(String[] arguments) throws Exception {
    ForkJoinPool pool = ForkJoinPool.commonPool();
    for (int i = 0; i < pool.getParallelism(); i++) {
      pool.execute(
          () -> {
            while (true) {
              LockSupport.park();
            }
          });
    }
    try (TestCluster cluster = new TestCluster(Path.of(arguments[0]), 1, "").startAll()) {
      Node node = cluster.node("n1");
      node.api()
          .admin()
          .poll()
          .thenCompose(seen -> node.stop())
          .toCompletableFuture()
          .get(30, TimeUnit.SECONDS);
    }
    System.out.println("Tasks left in the pool: " + pool.getQueuedSubmissionCount());
  }
}
