package synod.teaching.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PageServerIT {
  @ParameterizedTest
  @CsvSource({
    "localhost:9000, /data, 200",
    "localhost.example.org, /data, 403",
    "127.0.0.1, /page/dom.js, 200",
    "127.0.0.1, /page/missing.js, 404",
    "127.0.0.1, /page/..%2Fpage%2Fsandbox.js, 404"
  })
  void onlyThePageIsServedAndOnlyUnderALocalName(String host, String path, int status)
      throws IOException {
    try (PageServer server = new PageServer(Map.of(), query -> InputStream.nullInputStream());
        Socket socket = new Socket("127.0.0.1", URI.create(server.url()).getPort())) {
      String request =
          "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 " + status)
          .contains("default-src 'self'");
    }
  }

  @Test
  void aFileThatIsNotARecordingIsNotServed(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("notes");
    assertThatThrownBy(() -> PlaybackCommand.serve(file))
        .hasMessageContaining("not a readable file");
    Files.writeString(file, "{}");
    assertThatThrownBy(() -> PlaybackCommand.serve(file))
        .hasMessageContaining("is not a recording");
  }

  @Test
  void aRecordingMayBeginWithAByteOrderMark(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("run"), "\uFEFF{\"synodRecording\":1}\n");
    try (PageServer server = PlaybackCommand.serve(file);
        InputStream data = URI.create(server.url()).resolve("/data").toURL().openStream()) {
      assertThat(data).hasBinaryContent(Files.readAllBytes(file));
    }
  }
}
