package synod.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import synod.admin.status.StatusJson;

class NodeAnswersIT {
  @Test
  void aHandshakeThatTakesTooLongIsTriedAgain() throws Exception {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
      silent.setSoTimeout(20_000);
      List<HttpAddress> one =
          List.of(new HttpAddress("n1", "127.0.0.1", silent.getLocalPort(), true, true));
      HttpNodes http = new HttpNodes(one, Optional.empty(), Optional.of(SSLContext.getDefault()));
      thread.submit(
          () ->
              NodeAnswers.ask(
                  http, one, Duration.ofMinutes(1), "GET", "/", null, StatusJson.class));

      try (Socket first = silent.accept();
          Socket second = silent.accept()) {
        assertThat(List.of(first, second)).allMatch(Socket::isConnected);
      }
    } finally {
      thread.shutdownNow();
    }
  }
}
