package synod.teaching.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import synod.cli.io.CommandFailedException;
import synod.teaching.demo.AkkaStory.Sent;

class AkkaStoryTest {
  @Test
  void theDemoReportsTheShareOfAkkaAndFailsWithoutAny() {
    Sent sent =
        Sent.in(
            """
            synod_peer_messages_total{peer="n2",route="akka"} 40.0
            synod_peer_messages_total{peer="n2",route="channel"} 100.0
            synod_peer_messages_total{peer="n3",route="akka"} 50.0
            """);

    assertThat(sent.since(new Sent(0, 90))).startsWith("90 of the 100 Paxos messages");
    assertThat(sent.since(new Sent(0, 0))).startsWith("90 of the 190").contains("lack of a route");
    assertThatThrownBy(() -> sent.since(new Sent(90, 0)))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageStartingWith("0 of the 100");
  }
}
