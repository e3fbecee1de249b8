package synod.client.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.testsupport.RemoteGateway;

class SynodClientMetricsIT {
  private final MeterRegistry registry = new SimpleMeterRegistry();

  private long count(String operation, String outcome) {
    return registry
        .get("synod.client.operations")
        .tags("client", "orders", "operation", operation, "outcome", outcome)
        .timer()
        .count();
  }

  @Test
  void operationsAreCountedByKindAndOutcome() throws Exception {
    try (RemoteGateway gateway = RemoteGateway.store()) {
      SynodClient client = SynodClient.connect(ClientSettings.of("127.0.0.1:" + gateway.port()));
      try (client) {
        new SynodClientMetrics(client, Tags.of("client", "orders")).bindTo(registry);
        client.put("a", "1").block();
        client.put("a", "2").block();
        client.get("a").block();
      }
      assertThatThrownBy(() -> client.get("a").block()).isInstanceOf(RefusedException.class);

      assertThat(count("put", "completed")).isEqualTo(2);
      assertThat(count("put", "refused")).isZero();
      assertThat(count("get", "completed")).isEqualTo(1);
      assertThat(count("get", "refused")).isEqualTo(1);
      assertThat(registry.get("synod.client.operations.active").gauge().value()).isZero();
    }
  }
}
