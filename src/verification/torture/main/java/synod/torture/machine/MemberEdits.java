package synod.torture.machine;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import synod.cli.http.Http;
import synod.cli.http.HttpNode;
import synod.cli.local.LocalFiles;
import synod.membership.Member;
import synod.node.config.ClusterFile;
import synod.storage.file.DurableFiles;

/** Edits a list of members as an operator does: in {@code cluster.conf}, or through the API. */
final class MemberEdits {
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);

  private MemberEdits() {}

  /** Replaces the {@code cluster.conf} in a cluster's directory. Running nodes read it again. */
  static void write(Path directory, List<Member> nodes) {
    Path file = new LocalFiles(directory).cluster();
    Shell.files(
        file + " cannot be written", () -> DurableFiles.replace(file, ClusterFile.text(nodes)));
  }

  /**
   * Removes members through one node, and returns when the remaining members have a leader.
   *
   * @throws IOException if the change is refused or its outcome is unknown; it may be repeated
   */
  static void remove(Http http, HttpNode asked, List<String> names) throws IOException {
    String url = asked.url() + "/v1/members";
    JsonNode present = http.ask(Http.request(url).timeout(CHANGE_TIMEOUT)).requireOk().json();
    List<JsonNode> staying =
        present
            .path("members")
            .valueStream()
            .filter(member -> !names.contains(member.path("name").asText()))
            .toList();
    http.ask(
            Http.request("PUT", Http.withTimeout(url, CHANGE_TIMEOUT), Map.of("members", staying))
                .header("If-Match", "\"" + present.path("epoch").asLong() + "\"")
                .timeout(CHANGE_TIMEOUT.plus(Lab.HTTP_TIMEOUT)))
        .requireOk();
  }
}
