package synod.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.node.config.FreePorts;
import synod.node.config.Ports;

class NewClusterOptionsIT {
  private final Ports usual = freePortsWithRoomForAClaim();
  private final List<String> warnings = new ArrayList<>();

  private static Ports freePortsWithRoomForAClaim() {
    List<Integer> ports =
        Stream.generate(() -> FreePorts.find(3))
            .filter(three -> three.get(1) == three.get(0) + 1)
            .findFirst()
            .orElseThrow();
    return new Ports(ports.get(1), ports.get(2));
  }

  private NewClusterOptions options(String line) {
    return CommandLine.populateCommand(
        new NewClusterOptions(usual), ("--nodes 1 " + line).split(" "));
  }

  @Test
  void onlyOneOfTwoSimultaneousClustersGetsTheUsualPorts() {
    try (NewClusterOptions first = options("");
        NewClusterOptions second = options("")) {
      assertThat(first.choosePorts(warnings::add)).containsExactly(usual);
      assertThat(warnings).isEmpty();

      Ports other = second.choosePorts(warnings::add).get(0);
      assertThat(List.of(other.peer(), other.client()))
          .doesNotContain(usual.peer(), usual.client());
    }
  }

  @Test
  void aTakenPortIsReplacedWithAWarningUnlessItWasAskedFor() throws IOException {
    try (ServerSocket taken =
            new ServerSocket(usual.client(), 1, InetAddress.getLoopbackAddress());
        NewClusterOptions unasked = options("");
        NewClusterOptions asked = options("--client-port " + taken.getLocalPort())) {
      assertThat(unasked.choosePorts(warnings::add).get(0).client()).isNotEqualTo(usual.client());
      assertThat(warnings).last().asString().contains("README", "belong to something else");
      assertThatThrownBy(() -> asked.choosePorts(warnings::add))
          .hasMessageContaining("--client-port: port " + usual.client() + " cannot be used");
    }
  }

  @Test
  void optionsThatAnExistingClusterContradictsAreRefused(@TempDir Path directory) {
    LocalCluster cluster = LocalCluster.create(directory, List.of(usual), "", NodeLauncher.REAL);

    options("--client-port " + usual.client()).requireMatch(cluster);
    for (String line : List.of("--free-ports", "--client-port 1", "--peer-port 1")) {
      assertThatThrownBy(() -> options(line).requireMatch(cluster))
          .hasMessageContaining("and keeps them");
    }
  }
}
