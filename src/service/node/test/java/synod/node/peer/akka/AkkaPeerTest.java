package synod.node.peer.akka;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which hosts keep a node from addressing a peer through Akka. */
class AkkaPeerTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "lab1 | 10.0.0.2 | lab2 |",
        "127.0.0.1 | localhost | 127.0.0.1 |",
        "0.0.0.0 | 0.0.0.0 | 0.0.0.0 |",
        "lab1 | 0.0.0.0 | lab2 | n2 calls itself 0.0.0.0 instead of lab2",
        "lab1 | localhost | lab2 | n2 calls itself localhost instead of lab2",
        "lab1 | 127.0.1.1 | lab2 | n2 calls itself 127.0.1.1 instead of lab2",
        "lab1 | [::1] | fd00::1 | n2 calls itself ::1 instead of fd00::1",
        ":: | lab2 | lab2 | n1 calls itself ::, which other machines cannot reach",
      })
  void onlyAHostThatLeadsToTheWrongMachineIsNamed(
      String ownHost, String reportedHost, String channelHost, String reason) {
    Address address = new Address("akka", "synod", reportedHost, 2551);
    AkkaPeer peer = new AkkaPeer("n2", address, channelHost, true, 1);

    assertThat(peer.whyUnaddressable("n1", ownHost).orElse(null)).isEqualTo(reason);
  }
}
