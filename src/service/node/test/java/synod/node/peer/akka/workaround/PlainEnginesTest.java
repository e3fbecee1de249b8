package synod.node.peer.akka.workaround;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlainEnginesTest {
  private static final int VALID = 1;

  /** The ticket of each peer equals its port. */
  private final PlainEngines engines =
      new PlainEngines(
          new PeerTickets() {
            @Override
            public long issuedBy(String host, int port) {
              return port;
            }

            @Override
            public boolean isValid(long ticket) {
              return ticket == VALID;
            }
          });

  private final SSLEngine server = engines.createServerSSLEngine("host", 0);
  private final ByteBuffer received = ByteBuffer.allocate(100);

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 8, 100})
  void theBytesAfterAValidTicketPassInPiecesOfAnySize(int piece) throws SSLException {
    receive(send(VALID), piece);

    assertThat(US_ASCII.decode(received.flip()).toString()).isEqualTo("AKKA and frames");
  }

  @ParameterizedTest
  @ValueSource(ints = {(int) PeerTickets.NONE, VALID + 1})
  void anotherTicketClosesTheConnectionBeforeAnyBytePasses(int ticket) throws SSLException {
    ByteBuffer wire = send(ticket);
    server.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(0)); // Ends the handshake.

    assertThat(server.unwrap(wire, received).getStatus()).isEqualTo(Status.CLOSED);
    assertThat(server.unwrap(wire, received).getStatus()).isEqualTo(Status.CLOSED);
    assertThat(received.position()).isZero();
  }

  private ByteBuffer send(int port) throws SSLException {
    SSLEngine client = engines.createClientSSLEngine("host", port);
    ByteBuffer text = US_ASCII.encode("AKKA and frames");
    ByteBuffer wire = ByteBuffer.allocate(100);
    while (text.hasRemaining()) {
      client.wrap(text, wire);
    }
    return wire.flip();
  }

  private void receive(ByteBuffer wire, int piece) throws SSLException {
    while (wire.hasRemaining()) {
      ByteBuffer next = wire.slice().limit(Math.min(piece, wire.remaining()));
      wire.position(wire.position() + server.unwrap(next, received).bytesConsumed());
    }
  }
}
