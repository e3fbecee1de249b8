package synod.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.net.FakeNetwork.Client;

/** In a surge, a new client gets its control frames together with its first response. */
class HeldOutputTest {
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\0\0\0\4\0\0\0\0\0";

  /** The whole request {@code GET /} on stream 1, from the static table of HPACK. */
  private static final String REQUEST = "\0\0\3\1\5\0\0\0\1" + "\u0082\u0086\u0084";

  private static final String PAYLOAD = "answerme";
  private static final String PING = "\0\0\10\6\0\0\0\0\0" + PAYLOAD;

  private final FakeNetwork network = new FakeNetwork(1 << 20);
  private final List<Exchange> waiting = new ArrayList<>();

  @BeforeEach
  void serve() {
    network.freezeTime();
    network.serve(waiting::add);
  }

  private Client connect() {
    Client client = network.connect("10.0.0.1").send(PREFACE);
    assertThat(client.received()).as("the server's settings").isNotEmpty();
    return client;
  }

  @Test
  void withoutASurgeNothingIsHeld() {
    assertThat(connect().send(REQUEST + PING).received()).contains(PAYLOAD);
  }

  @Test
  void theFirstResponseTakesTheHeldFramesAlong() {
    network.surge.admitted(true);
    Client client = connect().send(REQUEST + PING);
    assertThat(client.received()).isEmpty();

    waiting.getFirst().response().respond(200, "text/plain", new byte[] {'!'});

    assertThat(client.received()).contains(PAYLOAD).endsWith("!");
  }

  @Test
  void outputIsHeldOnlyOnceAndBriefly() {
    network.surge.admitted(true);
    Client client = connect().send(REQUEST + PING);

    network.advance(Connection.LONGEST_HOLD);

    assertThat(client.received()).contains(PAYLOAD);
    network.surge.admitted(true);
    assertThat(client.send(PING).received()).contains(PAYLOAD);
  }

  @Test
  void anEstablishedClientIsNotAffected() {
    Client client = connect();
    network.runFor(UnansweredClients.NEW_FOR.multipliedBy(2));
    network.surge.admitted(true);

    assertThat(client.send(REQUEST + PING).received()).contains(PAYLOAD);
  }
}
