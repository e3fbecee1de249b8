package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a node works under default locales with non-ASCII digits or special lower-casing
 * rules.
 */
@Timeout(60)
class DefaultLocaleIT {
  private final Locale before = Locale.getDefault();

  @TempDir private Path directory;

  @AfterEach
  void restore() {
    Locale.setDefault(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fa-IR", "tr-TR"})
  void nodesServeInAnyLocale(String locale) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, "")) {
      Locale.setDefault(Locale.forLanguageTag(locale));
      cluster.startAll();
      cluster.put("n1", "key", "value");
      assertThat(cluster.get("n2", "key")).isEqualTo("value");
    }
  }
}
