package synod.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.node.config.FreePorts;

@Timeout(60)
class DelayRelayIT {
  @Test
  void anOpenConnectionGetsTheNewRoundTripAndDeliversItsLastBytes() throws Exception {
    InetAddress host = InetAddress.getByName("127.0.0.1");
    int port = FreePorts.find(1).get(0);
    Duration roundTrip = Duration.ofMillis(100);
    try (DelayRelay relay = new DelayRelay();
        ServerSocket node = new ServerSocket(relay.intercept(port), 1, host);
        Socket near = new Socket(host, port);
        Socket far = node.accept()) {
      relay.setRoundTrip(roundTrip);
      long began = System.nanoTime();

      near.getOutputStream().write(new byte[] {1, 2, 3});
      far.getOutputStream().write(far.getInputStream().readNBytes(3));
      far.shutdownOutput();

      assertThat(near.getInputStream().readAllBytes()).containsExactly(1, 2, 3);
      assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(roundTrip.toNanos());
    }
  }
}
