package synod.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.node.config.ConfigurationException;

class AkkaPropertiesIT {
  @Test
  void aValueThatAkkaRefusesIsAConfigurationError(@TempDir Path directory) throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 1, "akka.actor.creation-timeout = soon")) {
      assertThatThrownBy(() -> cluster.start("n1"))
          .isInstanceOf(ConfigurationException.class)
          .hasMessageContaining("creation-timeout");
    }
  }
}
