package synod.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import synod.benchmarks.cluster.NoServers;
import synod.benchmarks.cluster.Retry;
import synod.benchmarks.report.FigureReport;
import synod.cli.io.CancellableWaits;
import synod.client.RangeQuery;
import synod.junit.SynodExtension;
import synod.junit.SynodNode;

/** Runs small fleets against nodes in this JVM. Checks the counts, but not performance. */
@Timeout(120)
class FleetRunIT {
  private static final int AGENTS = 20;

  @RegisterExtension static final SynodExtension SYNOD = SynodExtension.nodes(3);

  @TempDir private Path directory;

  @Test
  void agentsResumeTheirWatchesAndKeepTheirLeases() throws Exception {
    JsonNode figures = run(Duration.ofSeconds(30), () -> {});

    assertThat(figures.findValue("registeredAgents").asInt()).isEqualTo(AGENTS);
    assertThat(figures.findValue("resumedWatches").asInt()).isEqualTo(AGENTS);
    assertThat(figures.findValue("resumeSeconds").asDouble()).isPositive();
    assertThat(figures.findValue("lostLeases").asInt()).isZero();
  }

  @Test
  @Tag("nightly")
  void leasesThatExpireWhileTheMemberIsDownAreCounted() throws Exception {
    JsonNode figures =
        run(
            Duration.ofSeconds(2),
            () -> Retry.await(Duration.ofSeconds(60), "keys remain", FleetRunIT::keysAreGone));

    assertThat(figures.findValue("lostLeases").asInt())
        .isPositive()
        .isEqualTo(figures.findValue("registeredAgents").asInt());
  }

  /** Without a quorum, log time stands still, so the keys outlive their TTL. */
  @Test
  @Tag("nightly")
  void leasesThatTheirClientsHaveGivenUpAreCounted() throws Exception {
    Duration ttl = Duration.ofSeconds(10);
    JsonNode figures =
        run(
            ttl,
            () -> {
              SYNOD.nodes().forEach(SynodNode::stop);
              CancellableWaits.pause(ttl);
            });

    assertThat(figures.findValue("lostLeases").asInt()).isEqualTo(AGENTS);
  }

  private static boolean keysAreGone() {
    return SYNOD.client().count(RangeQuery.prefix("/fleet/agents/")).join() == 0;
  }

  private JsonNode run(Duration ttl, Runnable whileDown) throws Exception {
    FigureReport report = new FigureReport();
    new FleetRun(
            "grpc",
            new Nodes(whileDown),
            new FleetRun.Plan(AGENTS, 200, true, ttl, false, false),
            report)
        .run();
    Path file = directory.resolve("r.json");
    report.writeJson(file);
    return new ObjectMapper().readTree(file.toFile());
  }

  private record Nodes(Runnable whileDown) implements NoServers {
    @Override
    public String version() {
      return "a";
    }

    @Override
    public List<Member> members() {
      return SYNOD.nodes().stream().map(Nodes::member).toList();
    }

    @Override
    public Member leader() {
      return member(SYNOD.leader());
    }

    private static Member member(SynodNode node) {
      return NoServers.member(node.name(), node.endpoint());
    }

    @Override
    public void kill(Member member) {
      SYNOD.nodes().stream()
          .filter(node -> node.name().equals(member.name()))
          .forEach(SynodNode::stop);
    }

    @Override
    public void launch() {
      whileDown.run();
      SYNOD.nodes().forEach(SynodNode::start);
    }

    @Override
    public Optional<String> problem() {
      return Optional.empty();
    }
  }
}
