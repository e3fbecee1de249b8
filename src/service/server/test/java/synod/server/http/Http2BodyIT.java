package synod.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.model.internal.Command;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Request;
import synod.server.ServerFixture;
import synod.testsupport.Await;

/** Tests request bodies over HTTP/2, where a body ends when its stream ends. */
class Http2BodyIT {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final String KEY = "/v1/kv/k";

  private static ServerFixture server;
  private static int port;
  private Socket socket;
  private int stream = 1;

  @BeforeAll
  static void start() {
    server = new ServerFixture();
    port = server.port;
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void connect() throws IOException {
    server.put(KEY, "old");
    socket = new Socket("127.0.0.1", port);
    socket.setSoTimeout(20_000);
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8));
    frame(SETTINGS, 0, new byte[0]);
  }

  @AfterEach
  void disconnect() throws IOException {
    socket.close();
  }

  /** The client sets the size of that table, and a header that is in it is sent as one byte. */
  @Test
  void theServerKeepsNoTableOfResponseHeaders() throws Exception {
    int first = lengthOfResponseHeaders();
    stream += 2;

    assertThat(lengthOfResponseHeaders()).isEqualTo(first);
  }

  private int lengthOfResponseHeaders() throws IOException {
    begin("GET", KEY, END_STREAM);
    DataInputStream from = new DataInputStream(socket.getInputStream());
    while (true) {
      int head = from.readInt();
      from.skipNBytes(5 + (head >>> 8));
      if ((head & 0xff) == HEADERS) {
        return head >>> 8;
      }
    }
  }

  @Test
  void aValueWithoutALengthIsStored() throws Exception {
    begin("PUT", KEY, 0);
    frame(DATA, 0, "ne".getBytes(UTF_8));
    frame(DATA, END_STREAM, "w".getBytes(UTF_8));
    assertThat(valueAfterTheRequest()).isEqualTo("new");
  }

  @Test
  void aBatchWithoutALengthIsApplied() throws Exception {
    Command put =
        new Command.Put("k".getBytes(UTF_8), "new".getBytes(UTF_8), Command.Condition.NONE, false);
    Request request = new Request(1, new Operation.Write(put), null, 20_000);
    begin("POST", "/v1/batch", 0);
    frame(DATA, END_STREAM, ClientCodec.encodeRequests(List.of(request)));
    assertThat(valueAfterTheRequest()).isEqualTo("new");
  }

  @Test
  void aRequestThatEndsWithItsHeadersStoresAnEmptyValue() throws Exception {
    begin("PUT", KEY, END_STREAM);
    assertThat(valueAfterTheRequest()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "2", "4"})
  void aBodyOfAnotherLengthThanAnnouncedStoresNothing(String length) throws Exception {
    begin("PUT", KEY, 0, "content-length", length);
    frame(DATA, END_STREAM, "new".getBytes(UTF_8));
    assertThat(valueAfterTheRequest()).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(bytes = {0, 8}) // The HTTP/2 error codes NO_ERROR and CANCEL.
  void aStreamThatIsResetStoresNothing(byte code) throws Exception {
    begin("PUT", KEY, 0);
    frame(DATA, 0, "ne".getBytes(UTF_8));
    frame(RESET, 0, new byte[] {0, 0, 0, code});
    assertThat(valueAfterTheRequest()).isEqualTo("old");
  }

  @Test
  void aConnectionThatEndsWithinABodyStoresNothing() throws Exception {
    begin("PUT", KEY, 0);
    frame(DATA, 0, "ne".getBytes(UTF_8));
    socket.shutdownOutput();
    socket.getInputStream().readAllBytes();
    assertThat(server.get(KEY).text()).isEqualTo("old");
  }

  @Test
  void aMalformedChunkOfARequestThatAsksForAnUpgradeStoresNothing() throws Exception {
    putWithUpgrade("2\r\nne\r\nPRI * HTTP/2.0\r\n");
    assertThat(server.get(KEY).text()).isEqualTo("old");

    putWithUpgrade("3\r\nnew\r\n0\r\n\r\n");
    Await.until(() -> server.get(KEY).text().equals("new"));
  }

  private static void putWithUpgrade(String chunks) throws IOException {
    String head =
        """
        PUT /v1/kv/k HTTP/1.1
        Host: 127.0.0.1
        Transfer-Encoding: chunked
        Connection: Upgrade, HTTP2-Settings
        Upgrade: h2c
        HTTP2-Settings: AAMAAABk

        """;
    try (Socket upgraded = new Socket("127.0.0.1", port)) {
      upgraded.setSoTimeout(20_000);
      upgraded.getOutputStream().write((head.replace("\n", "\r\n") + chunks).getBytes(UTF_8));
      upgraded.shutdownOutput();
      upgraded.getInputStream().readAllBytes();
    }
  }

  /** Uses a ping to wait: the server answers it only after handling all earlier frames. */
  private String valueAfterTheRequest() throws IOException {
    frame(PING, 0, new byte[8]);
    DataInputStream from = new DataInputStream(socket.getInputStream());
    for (int head = from.readInt(); (head & 0xff) != PING; head = from.readInt()) {
      from.skipNBytes(5 + (head >>> 8));
    }
    return server.get(KEY).text();
  }

  /** Sends headers as HPACK literals; names and values alternate. */
  private void begin(String method, String path, int flags, String... headers) throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                ":method", method, ":scheme", "http", ":path", path, ":authority", "127.0.0.1"));
    all.addAll(List.of(headers));
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (int i = 0; i < all.size(); i++) {
      if (i % 2 == 0) {
        block.write(0);
      }
      block.write(all.get(i).length());
      block.writeBytes(all.get(i).getBytes(UTF_8));
    }
    frame(HEADERS, END_HEADERS | flags, block.toByteArray());
  }

  private void frame(int type, int flags, byte[] payload) throws IOException {
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    DataOutputStream to = new DataOutputStream(frame);
    to.writeInt(payload.length << 8 | type);
    to.writeByte(flags);
    to.writeInt(type == SETTINGS || type == PING ? 0 : stream);
    to.write(payload);
    frame.writeTo(socket.getOutputStream());
  }
}
