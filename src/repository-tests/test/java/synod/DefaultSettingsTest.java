package synod;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
}
