package synod.benchmarks.feature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.benchmarks.cluster.NoServers;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.feature.FeatureRun.Pass;
import synod.benchmarks.report.FeatureReport;
import synod.embedded.SynodReplica;
import synod.node.config.Ports;

/** Runs each feature once against a node in this JVM. Checks the outcomes, but not performance. */
@Timeout(300)
class FeaturesIT {
  private static final List<String> ALL = Features.names(Pattern.compile(""));

  @TempDir private static Path directory;
  private static SynodReplica replica;
  private static Member node;

  @BeforeAll
  static void startANode() throws InterruptedException {
    Ports ports = Ports.free(1).getFirst();
    replica =
        SynodReplica.builder("n1")
            .dataDirectory(directory.resolve("data"))
            .member("n1", "127.0.0.1", ports.peer(), ports.client())
            .serveClients(true)
            .start();
    assertThat(replica.awaitReady(Duration.ofMinutes(1))).isTrue();
    node = NoServers.member("n1", URI.create("http://127.0.0.1:" + ports.client()));
  }

  @AfterAll
  static void stopTheNode() {
    replica.close();
  }

  /** Returns the features that were measured, all of which must have had right results. */
  private static List<String> run(Site site, Via via) throws Exception {
    FeatureReport report = new FeatureReport();
    try (site) {
      new FeatureRun(List.of(site), List.of(via), report, _ -> {})
          .play(ALL, List.of(new Pass(0.25, 1, false)));
    }
    assertThat(report.shortfalls()).isEmpty();
    Path file = directory.resolve("results.json");
    report.writeJson(file);
    return new ObjectMapper().readTree(file.toFile()).findValuesAsText("feature");
  }

  @ParameterizedTest
  @CsvSource({
    "GRPC, backup, fill a cache",
    "JSON, lock x6, load a script",
    "V1, list the past in pages, replay changes",
    "JAVA, fill a cache, backup"
  })
  void anInterfaceRunsTheFeaturesThatItHas(Via via, String has, String lacks) throws Exception {
    assertThat(run(Site.synod("akka", node, directory), via))
        .contains("put", "list", has)
        .doesNotContain(lacks);
  }

  @Test
  @Tag("nightly")
  void theCommandsRunTheFeaturesThatTheyHave() throws Exception {
    anInterfaceRunsTheFeaturesThatItHas(Via.COMMANDS, "load a script", "put x24");
  }

  @Test
  @Tag("nightly")
  void anEmbeddedReplicaRunsAllFeaturesExceptScriptsAndBackups() throws Exception {
    List<String> measured = run(Site.embedded("akka", node, replica), Via.EMBEDDED);

    assertThat(ALL)
        .filteredOn(name -> !measured.contains(name))
        .containsExactly("load a script", "backup");
  }

  @Test
  void jetcdRunsTheFeaturesThatAreComparedWithTheJavaClient() throws Exception {
    Site site = Site.etcd("etcd", node, directory, directory.resolve("etcdctl"));

    assertThat(run(site, Via.JAVA)).contains("put", "lock x6").doesNotContain("counter x6");
  }

  @ParameterizedTest
  @CsvSource({"list", "count", "delete a prefix", "transactions of 40 puts"})
  void aWrongResultIsNotTimed(String name) {
    Feature<?> feature =
        Features.ALL.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    try (Site site = Site.synod("akka", node, directory)) {
      Data data = new Data(site.setup, 3);
      feature.shape().accept(data);
      Work<?> work = feature.prepare(site.client(Via.GRPC), data);
      site.setup.put(data.range.prefix() + "stray", "");

      assertThatThrownBy(work::time).hasMessageStartingWith("wrong result");
      data.clear();
    }
  }
}
