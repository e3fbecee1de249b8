package synod.teaching.browser;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.testsupport.PackagedNodes;

/**
 * Tests the live page in a real browser, served by a cluster of real processes. Both start slowly,
 * so the checks of all subjects share them.
 */
@Timeout(120)
@TestMethodOrder(MethodOrderer.Random.class)
@Tag("browser")
class LivePageIT extends LivePageFixture {
  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    if (!Browser.isInstalled()) {
      System.err.println(
          "\n*** THE LIVE PAGE IS NOT TESTED: there is no Chromium (apt install chromium chromium-driver) ***\n");
    }
    Assumptions.assumeTrue(Browser.isInstalled(), "no Chromium");
    PackagedNodes.use();
    cluster =
        LocalCluster.create(directory.resolve("c"), Ports.free(3), "", NodeLauncher.BESIDE_OTHERS);
    cluster.start(Duration.ofSeconds(100), System.out::println);
    browser = new Browser(directory.resolve("profile"), 1280, 900);
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.nodes().forEach(LocalNode::kill);
    }
  }

  @Nested
  class Chaos extends ChaosChecks {}

  @Nested
  class Keys extends KeysChecks {}

  @Nested
  class Layout extends LayoutChecks {}

  @Nested
  class Model extends ModelChecks {}

  @Nested
  class Replay extends ReplayChecks {}
}
