package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.node.config.NodeConfig;

@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeProcessTest {
  private final List<Synod> started = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    started.forEach(Synod::close);
  }

  @Test
  void aStopDuringTheRestartForARepairStopsTheNewNode(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      NodeConfig config = cluster.node("n3").services().config();
      Config akka = cluster.node("n3").services().system().settings().config();
      cluster.stop("n3");
      NodeProcess process = new NodeProcess(config);

      process.serve(
          () -> {
            assertThat(started).allMatch(ended -> ended.services().loop().isTerminated());
            Synod node = Synod.start(config, akka);
            started.add(node);
            if (started.size() == 1) {
              node.services().status().reportDamage();
            } else {
              process.requestStop();
            }
            return node;
          },
          () -> {});

      assertThat(started).hasSize(2).allMatch(Synod::hasEnded);
    }
  }
}
