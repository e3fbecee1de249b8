package synod.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import synod.testsupport.CapturedLog;
import synod.testsupport.FuzzTarget;

/**
 * The fuzz targets of the server's connections. An input is all that a client sends, and its first
 * byte selects the size of the packets. No input may cause an internal error or leak memory.
 */
public final class ServerFuzzTargets {
  /** Large enough for a body that must reserve its memory. */
  private static final int MAX_BODY_BYTES = 100_000;

  private static final String HTTP2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

  public static final List<FuzzTarget> ALL = List.of(target("http1", ""), target("http2", HTTP2));

  private ServerFuzzTargets() {}

  private static FuzzTarget target(String name, String preface) {
    return new FuzzTarget(
        name, IOException.class, 4 << 10, 1 << 20, input -> converse(preface, input));
  }

  private static void converse(String preface, byte[] input) throws IOException {
    FakeNetwork network = new FakeNetwork(4 * MAX_BODY_BYTES);
    int[] answered = {0};
    network.serve(exchange -> echo(exchange, () -> answered[0]++));
    try (CapturedLog log = new CapturedLog("synod.net")) {
      FakeNetwork.Client client = network.connect("127.0.0.1").send(preface);
      String bytes = new String(input, ISO_8859_1);
      for (int at = 1; at < bytes.length(); at += 1 + bytes.charAt(0)) {
        client.send(bytes.substring(at, Math.min(bytes.length(), at + 1 + bytes.charAt(0))));
      }
      client.close();
      assertThat(log.warnings()).isEmpty();
    }
    assertThat(network.memory.used()).isZero();
    if (answered[0] == 0) {
      throw new IOException("no request was valid");
    }
  }

  private static void echo(Exchange exchange, Runnable whenAnswered) {
    RequestBody body = exchange.body();
    body.read(
        MAX_BODY_BYTES,
        new RequestBody.Reader() {
          @Override
          public void arrived() {
            if (body.isComplete()) {
              whenAnswered.run();
              exchange.response().respond(200, "text/plain", body.take());
            }
          }

          @Override
          public void failed(RequestBody.Failure failure) {
            exchange.response().status(400).end();
          }
        });
    int length = (int) Math.min(exchange.contentLength(), MAX_BODY_BYTES);
    body.expect(length);
  }
}
