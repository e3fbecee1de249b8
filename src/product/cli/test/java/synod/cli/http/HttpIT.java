package synod.cli.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HttpIT {
  @Test
  void aResponseThatStallsAfterItsHeadersTimesOut() throws Exception {
    Http http = new Http(Duration.ofSeconds(1), Optional.empty(), Optional.empty());
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      FutureTask<HttpAnswer> answer =
          new FutureTask<>(() -> http.get("http://127.0.0.1:" + server.getLocalPort()));
      new Thread(answer).start();
      try (Socket node = server.accept()) {
        node.getOutputStream()
            .write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{".getBytes(US_ASCII));
        assertThatThrownBy(() -> answer.get(30, TimeUnit.SECONDS))
            .hasCauseInstanceOf(HttpTimeoutException.class);
      }
    }
  }
}
