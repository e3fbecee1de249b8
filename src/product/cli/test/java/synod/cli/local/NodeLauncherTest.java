package synod.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeLauncherTest {
  @ParameterizedTest
  @CsvSource({
    "JAVA_TOOL_OPTIONS, -XX:+UseG1GC, -Xmx512m",
    "_JAVA_OPTIONS, -Da=b -Xms1g, -XX:-UseG1GC -XX:+UseSerialGC",
    "SYNOD_JAVA_OPTS, -XX:+UseZGC, -Xmx512m -XX:+UseZGC",
    "JDK_JAVA_OPTIONS, -Da=b, -XX:-UseG1GC -XX:+UseSerialGC -Xmx512m"
  })
  void flagsThatConflictWithTheUsersAreLeftOut(String variable, String value, String expected) {
    List<String> ours = List.of("-XX:-UseG1GC", "-XX:+UseSerialGC", "-Xmx512m");

    assertThat(NodeLauncher.withUserFlags(ours, Map.of(variable, value)))
        .containsExactly(expected.split(" "));
  }
}
