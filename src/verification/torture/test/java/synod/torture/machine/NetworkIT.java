package synod.torture.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.cli.io.CommandFailedException;
import synod.torture.machine.Network.Drop;

/** Tests simulated machines in network namespaces, if the host allows creating namespaces. */
class NetworkIT {
  private static final int TIMEOUT_MILLIS = 700;
  private static final int NOBODY_LISTENS = 9;

  private final String name = "synod-test" + ProcessHandle.current().pid() % 10_000;
  private Network network;

  @BeforeEach
  void make() {
    try {
      network = Network.create(name, List.of("n1", "n2"));
    } catch (CommandFailedException e) {
      // Skip the test only if namespaces are unavailable. An unreachable machine is a test failure.
      assertThat(e).hasMessageNotContaining("is not reachable");
      abort("no network namespaces here: " + e.getMessage());
    }
  }

  @AfterEach
  void remove() {
    if (network != null) {
      network.close();
    }
  }

  /** Tries to connect. A reachable machine refuses the connection; an unreachable one times out. */
  private void knock(String node) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(network.address(node), NOBODY_LISTENS), TIMEOUT_MILLIS);
    }
  }

  @Test
  void onlyCutLinksDropAndCountPackets() {
    assertThatThrownBy(() -> knock("n1")).isInstanceOf(ConnectException.class);
    List<Drop> drops = List.of(new Drop("n1", network.clients(), 1));

    network.drop(drops);
    assertThatThrownBy(() -> knock("n1")).isInstanceOf(SocketTimeoutException.class);
    assertThatThrownBy(() -> knock("n2")).isInstanceOf(ConnectException.class);
    assertThat(network.dropped(drops)).singleElement().satisfies(n -> assertThat(n).isPositive());
    assertThat(network.tried(drops)).isEqualTo(network.dropped(drops));

    List<Drop> hardlyAny = List.of(new Drop("n1", network.clients(), 0.0001));
    network.drop(hardlyAny);
    assertThatThrownBy(() -> knock("n1")).isInstanceOf(ConnectException.class);
    assertThat(network.dropped(hardlyAny)).containsExactly(0L);
    assertThat(network.tried(hardlyAny)).singleElement().satisfies(n -> assertThat(n).isPositive());

    network.heal();
    assertThatThrownBy(() -> knock("n1")).isInstanceOf(ConnectException.class);
  }

  @Test
  void aDelayLineDelaysPacketsUntilItEnds() {
    assumeTrue(Files.exists(Path.of("/dev/net/tun")), "no TUN devices here");
    DelayLine line = new DelayLine(network, "n1", List.of(network.clients()), 200);

    long start = System.nanoTime();
    assertThatThrownBy(() -> knock("n1")).isInstanceOf(ConnectException.class);
    assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(200_000_000);

    assertThat(line.end()).isPositive();
    assertThatThrownBy(() -> knock("n1")).isInstanceOf(ConnectException.class);
  }

  @Test
  void aSteadyDelayCoversNewNodesAndOutlastsAFaultButSparesClients() {
    assumeTrue(Files.exists(Path.of("/dev/net/tun")), "no TUN devices here");
    Duration roundTrip = Duration.ofMillis(200);
    network.startDelay(roundTrip);
    network.add("n3");
    assertThat(roundTrip("n1", "n3")).isGreaterThanOrEqualTo(roundTrip);

    DelayLine fault = new DelayLine(network, "n1", List.of(network.address("n3")), 300);
    assertThat(roundTrip("n1", "n3")).isGreaterThanOrEqualTo(Duration.ofMillis(400));
    assertThat(fault.end()).isOne();
    assertThat(roundTrip("n1", "n3")).isGreaterThanOrEqualTo(roundTrip);
    assertThatThrownBy(() -> knock("n1")).isInstanceOf(ConnectException.class);

    // Three refusals and two of the requests have passed the steady lines.
    assertThat(network.endDelay()).isEqualTo(5);
  }

  /** Returns the time until one node has refused a connection from another node. */
  private Duration roundTrip(String from, String to) {
    List<String> command = new ArrayList<>(network.enter(from));
    command.addAll(List.of("perl", "-MIO::Socket::INET", "-e", "IO::Socket::INET->new(shift)"));
    command.add(network.address(to) + ":" + NOBODY_LISTENS);
    long start = System.nanoTime();
    Shell.run(command);
    return Duration.ofNanos(System.nanoTime() - start);
  }

  @Test
  void aMachineThatIsAddedAgainHasANewAddress() {
    String before = network.address("n1");
    network.remove("n1");
    network.add("n1");

    assertThat(network.address("n1")).isNotEqualTo(before);
    assertThatThrownBy(() -> knock("n1")).isInstanceOf(ConnectException.class);
  }

  @Test
  void aMachineThatIsAddedLaterIsReachedToo() {
    network.add("n3");

    assertThatThrownBy(() -> knock("n3")).isInstanceOf(ConnectException.class);
    network.close();
    assertThat(Shell.run(List.of("ip", "netns", "list"))).doesNotContain(name);
  }

  @Test
  void aMachineThatIsRemovedIsGoneAndTheOthersKeepTheirAddresses() {
    String before = network.address("n2");
    network.remove("n1");
    network.heal();
    assertThat(Shell.run(List.of("ip", "netns", "list"))).doesNotContain(name + "-n1");
    assertThat(network.address("n2")).isEqualTo(before);
  }

  @Test
  void closingLeavesNothingBehind() {
    assertThat(Shell.run(List.of("ip", "netns", "list"))).contains(name + "-n1");
    network.close();
    assertThat(Shell.run(List.of("ip", "netns", "list"))).doesNotContain(name);
    assertThat(Shell.run(List.of("ip", "-br", "link"))).doesNotContain(name.replace("-", ""));
    network.close();
  }
}
