package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import synod.node.TestFacts;
import synod.node.TestMembers;
import synod.node.health.ClusterHealth;

class ExposureTest {
  private static final String PLAIN = "http://0.0.0.0:2379";
  private static final String TLS = "https://10.0.0.1:2379";

  private static Exposure of(boolean needsToken, boolean needsCertificate, String... urls) {
    return Exposure.of(List.of(urls), needsToken, needsCertificate, Optional.empty());
  }

  private static NodeConfig listeningOn(String host) {
    Map<String, String> settings =
        Map.of("synod.listen.host", host, "synod.security.allow-insecure", "on");
    return ConfigReader.read(new ConfigFiles(null, null, settings).load(), "n1");
  }

  private static ClusterHealth health(String host) {
    NodeConfig node = listeningOn(host);
    return new TestFacts(node).monitor.health(TestMembers.founding(node, "cluster"), Map.of());
  }

  @Test
  void loopbackAndProtectedUrlsAreNotOpen() {
    assertThat(of(false, true, "http://127.0.0.1:2379", "http://[::1]:2379", TLS))
        .isEqualTo(Exposure.NONE);
    assertThat(of(true, false, TLS).describe(false)).isEmpty();
  }

  @Test
  void certificatesDoNotProtectAUrlWithoutTls() {
    assertThat(of(false, true, PLAIN, TLS).anonymous()).containsExactly(PLAIN);
  }

  @Test
  void usersReplaceTokensButNotTls() {
    assertThat(of(false, false, TLS).describe(false)).get().asString().contains("full access", TLS);
    assertThat(of(false, false, TLS).describe(true)).isEmpty();
    assertThat(of(false, false, PLAIN).describe(true)).get().asString().contains("no TLS", PLAIN);
  }

  @Test
  void aReplicaWithoutAClientPortExposesOnlyItsPeerPort() {
    assertThat(listeningOn("0.0.0.0").withoutClientPort().security().exposure())
        .isEqualTo(new Exposure(List.of(), List.of(), Optional.of("0.0.0.0:25521")));
  }

  @Test
  void anOpenNodeAddsANoticeToTheHealthButNoFinding() {
    ClusterHealth closed = health("127.0.0.1");
    ClusterHealth open = health("0.0.0.0");

    assertThat(closed.notices()).isEmpty();
    assertThat(open.findings()).isEqualTo(closed.findings());
    assertThat(open.notices())
        .singleElement()
        .asString()
        .contains("n1 is open", "full access at http://0.0.0.0:8081", "member at 0.0.0.0:25521");
  }
}
