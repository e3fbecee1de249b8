package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.Reason;
import synod.model.request.Outcome;
import synod.server.ServerFixture;
import synod.storage.backup.BackupFile;

/** A backup is sent at the client's pace, from one state of the store. */
class SnapshotHttpIT {
  @TempDir Path directory;
  private ServerFixture server;

  @BeforeEach
  void start() {
    server = new ServerFixture();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void slowDownloadsKeepTheirStateAndAreLimited() throws Exception {
    for (int i = 0; i < 40; i++) {
      put("k" + i, new byte[1 << 20]);
    }
    HttpRequest request = HttpRequest.newBuilder(server.uri("/v1/snapshot")).build();
    HttpClient client = HttpClient.newHttpClient();
    HttpResponse<InputStream> first = client.send(request, BodyHandlers.ofInputStream());
    InputStream abandoned = client.send(request, BodyHandlers.ofInputStream()).body();
    put("later", new byte[1]);

    assertThat(server.get("/v1/snapshot").detail()).contains("already sending 2 backups");

    Path file = directory.resolve("backup");
    Files.copy(first.body(), file);
    assertThat(first.headers().firstValue("Content-Type")).contains("application/octet-stream");
    assertThat(BackupFile.verify(file).summary().versions()).isEqualTo(40);
    abandoned.close();
    Files.write(file, server.get("/v1/snapshot").bytes());
    assertThat(BackupFile.verify(file).summary().versions()).isEqualTo(41);
  }

  private void put(String key, byte[] value) {
    assertThat(server.send("PUT", "/v1/kv/" + key, BodyPublishers.ofByteArray(value)).status())
        .isIn(200, 201);
  }

  @Test
  void noBackupIsSentBeforeTheReplicaHasCaughtUp() {
    server.gateway.answer =
        request -> new Outcome.Refused(Reason.UNAVAILABLE, "no quorum in this test");

    assertThat(server.get("/v1/snapshot").problem()).isEqualTo("unavailable");
    assertThat(server.get("/v1/snapshot").detail()).contains("no quorum");
    server.gateway.answer = null;
    assertThat(server.get("/v1/snapshot?prefix=a").status()).isEqualTo(400);
  }
}
