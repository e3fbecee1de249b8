package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.api.http.io.Json;
import synod.node.TestFacts;
import synod.node.peer.channel.PeerTraffic;
import synod.server.OneNode;
import synod.testsupport.Await;
import synod.testsupport.Repository;

/**
 * Checks that docs/reference/metrics.md documents exactly the metrics that a node exposes. The
 * alert rules and the dashboard may use only these metrics, and every rule must have a section in
 * docs/operate/alerts.md.
 */
class OperationsDocIT {
  private static final Path RUNBOOK = Repository.path("docs/operate/alerts.md");
  private static final Path ALERTS = Repository.path("docs/operate/alerts.yml");
  private static final Pattern METRIC =
      Pattern.compile("\\b(?:synod|etcd|grpc_server|jvm|process)_[a-z0-9_]+");
  private static final Pattern ALERT = Pattern.compile("alert: (\\w+)");
  private static final Pattern SECTION = Pattern.compile("### (Synod\\w+)");

  @TempDir static Path directory;
  private static OneNode node;

  private static MetricsReference reference;

  @BeforeAll
  static void start() throws Exception {
    node = new OneNode(directory);
    // Some metrics appear only after the first event that they measure.
    node.send("PUT", "/v1/kv/a", "1");
    OneNode.CLIENT.send(
        HttpRequest.newBuilder(node.uri("/v3/maintenance/status"))
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build(),
        HttpResponse.BodyHandlers.discarding());
    TestFacts.showPeers(node.api(), Map.of("n2", new PeerTraffic()));
    Await.until(
        () -> {
          reference = new MetricsReference(node.send("GET", "/metrics", "").body());
          return reference.types.containsKey("synod_disk_used_bytes")
              && reference.types.containsKey("synod_acceptor_silent_seconds");
        });
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "some process metrics exist only on Linux")
  void theReferenceListsEveryMetricAndNoOther() throws IOException {
    Path file = Repository.path("docs/reference/metrics.md");
    if (System.getProperty("docs.update") != null) {
      Files.writeString(file, reference.markdown());
    }
    assertThat(file).as("regenerate it with -Ddocs.update").hasContent(reference.markdown());
  }

  @ParameterizedTest
  @ValueSource(strings = {"monitoring.md", "alerts.md", "alerts.yml", "grafana-dashboard.json"})
  void rulesAndDashboardUseOnlyExposedMetrics(String file) throws IOException {
    assertThat(found(METRIC, Files.readString(Repository.path("docs/operate", file))))
        .isNotEmpty()
        .allSatisfy(name -> assertThat(reference.types).containsKey(family(name)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "grafana-dashboard.json"})
  void aggregatesExcludeTheEtcdServersOfTheSamePrometheus(String file) throws IOException {
    Pattern aggregate =
        Pattern.compile("(?:max|min|sum|avg)(?: by \\(.*?\\) )?\\((?:rate\\()?etcd_[^\"\n]*");
    assertThat(found(aggregate, Files.readString(Repository.path("docs/operate", file))))
        .isNotEmpty()
        .allSatisfy(query -> assertThat(query).contains(" and on (job, instance) synod_"));
  }

  @Test
  void everyRuleHasItsSectionAndNoOther() throws IOException {
    assertThat(found(SECTION, Files.readString(RUNBOOK)))
        .isEqualTo(found(ALERT, Files.readString(ALERTS)));
  }

  @Test
  void everyRuleSaysWhatToDoAndLinksToItsSection() throws IOException {
    assertThat(Stream.of(Files.readString(ALERTS).split("- alert: ")).skip(1))
        .isNotEmpty()
        .allSatisfy(
            rule -> {
              String anchor = rule.substring(0, rule.indexOf('\n')).toLowerCase(Locale.ROOT);
              assertThat(rule)
                  .contains(
                      "description: ", "runbook_url: docs/operate/alerts.md#" + anchor + "\n");
            });
  }

  @Test
  void theDashboardIsJson() throws IOException {
    byte[] dashboard = Files.readAllBytes(Repository.path("docs/operate/grafana-dashboard.json"));
    assertThat(Json.mapper().readTree(dashboard).path("panels")).isNotEmpty();
  }

  private static boolean isHistogram(String name) {
    return "histogram".equals(reference.types.get(name));
  }

  /** The metric to which a series belongs. */
  private static String family(String series) {
    String family = series.replaceFirst("_(bucket|count|sum)$", "");
    return isHistogram(family) ? family : series;
  }

  private static Set<String> found(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(result -> result.group(result.groupCount()))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
