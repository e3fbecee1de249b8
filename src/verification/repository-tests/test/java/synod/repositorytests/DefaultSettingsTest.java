package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.paxos.PaxosSettings;
import synod.testsupport.Repository;

/** Not among the quick tests, which must pass after a user has edited the files. */
@Tag("slow")
class DefaultSettingsTest {
  @Test
  void theFilesAtTheTopShowAllBuiltInDefaults() {
    Config shown =
        ConfigFactory.parseFile(Repository.path("application.conf").toFile())
            .withFallback(ConfigFactory.parseFile(Repository.path("cluster.conf").toFile()));

    assertThat(shown.resolve())
        .isEqualTo(ConfigFactory.parseResources("synod/application.conf").resolve());
  }

  @Test
  void thePaxosModuleHasTheSameDefaults() {
    Config built = ConfigFactory.parseResources("synod/application.conf").resolve();
    Config timing = built.getConfig("synod.timing");
    Config limits = built.getConfig("synod.limits");

    assertThat(PaxosSettings.DEFAULT)
        .isEqualTo(
            new PaxosSettings(
                timing.getDuration("heartbeat-interval"),
                timing.getDuration("election-timeout-min"),
                timing.getDuration("election-timeout-max"),
                timing.getDuration("retransmit-interval"),
                64,
                limits.getBytes("max-batch-bytes").intValue(),
                limits.getBytes("part-bytes").intValue()));
  }
}
