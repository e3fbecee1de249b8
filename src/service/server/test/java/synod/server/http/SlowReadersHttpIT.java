package synod.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.server.OneNode;
import synod.testsupport.Await;

/**
 * Other clients are not blocked by a client that never reads its large responses, or that waits for
 * a revision that never arrives.
 */
@Timeout(120)
class SlowReadersHttpIT {
  private static final int VALUES = 8;

  /** Enough memory for eight values or two pages. */
  private static final long HEAP = 125 << 20;

  @TempDir static Path directory;
  private static OneNode node;
  private final List<Socket> sockets = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    node = new OneNode(directory, "synod.limits.heap = " + (HEAP));
    for (int i = 0; i < VALUES; i++) {
      put("big/" + i, Integer.toString(i).repeat(1_000_000));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  @AfterEach
  void disconnect() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private static void put(String key, String value) {
    assertThat(node.send("PUT", "/v1/kv/" + key, value).statusCode()).isIn(200, 201);
  }

  /** Sends a request, and doesn't read the response. */
  private Socket ask(String target) throws IOException {
    return ask("GET " + target, "");
  }

  private Socket ask(String line, String body) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4096);
    socket.connect(new InetSocketAddress("127.0.0.1", node.uri("/").getPort()));
    String head = line + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length();
    socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(ISO_8859_1));
    sockets.add(socket);
    return socket;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          POST /v3/watch | {"create_request":{"key":"AA==","range_end":"AA==","start_revision":1}}
          GET /v1/kv?prefix=big/&timeout=60s | ''
          GET /v1/kv/big/1?timeout=60s | ''
          """)
  void stalledReadersBlockNobody(String line, String body) throws IOException {
    for (int i = 0; i < 20; i++) {
      ask(line, body);
    }

    put("small", "x");
    assertThat(node.send("GET", "/metrics", "").statusCode()).isEqualTo(200);
    HttpResponse<String> value = node.send("GET", "/v1/kv/big/2?timeout=60s", "");
    assertThat(value.statusCode()).isEqualTo(200);
    assertThat(value.body()).hasSize(1_000_000).startsWith("222");
    assertThat(node.send("GET", "/v1/kv?prefix=big/&timeout=60s", "").statusCode()).isEqualTo(200);
  }

  /**
   * If the connection stayed open, the response would remain in memory after its reservation was
   * released.
   */
  @Test
  void anEvictedReaderIsDisconnectedBeforeItReadsAgain() throws IOException {
    String more = "GET /v1/kv/big/1?timeout=60s HTTP/1.1\r\nHost: x\r\n\r\n".repeat(20);
    for (int i = 0; i < VALUES; i++) {
      ask("/v1/kv/big/1").getOutputStream().write(more.getBytes(ISO_8859_1));
    }
    Socket stalled = sockets.get(0);

    Await.until(
        () -> {
          try {
            stalled.getOutputStream().write('\n');
            node.send("GET", "/v1/kv?prefix=big/&timeout=60s", "");
            return false;
          } catch (IOException closed) {
            return true;
          }
        });
  }

  @Test
  void waitingForARevisionThatNeverComesBlocksNobody() throws IOException {
    for (int i = 0; i < 1010; i++) {
      ask("/v1/kv/small?consistency=stale&min-revision=1000000000&timeout=60s");
    }

    put("small", "y");
    assertThat(node.send("GET", "/v1/kv/small", "").body()).isEqualTo("y");
  }
}
