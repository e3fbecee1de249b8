package synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.testsupport.RemoteGateway;
import synod.testsupport.RemoteGateway.ErrorPage;

/** Tests the client with answers that come from a proxy or from another cluster. */
class ForeignAnswersIT {
  private final RemoteGateway own = RemoteGateway.store();
  private final SynodClient client =
      SynodClient.connect(
          ClientSettings.builder()
              .address("127.0.0.1:" + own.port())
              .attemptTimeout(Duration.ofSeconds(5))
              .build());

  @AfterEach
  void close() {
    client.close();
    own.close();
  }

  private static Optional<ErrorPage> problem(int status, String type) {
    return Optional.of(new ErrorPage(status, "{\"type\":\"" + type + "\",\"detail\":\"no\"}"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherClusterAtAnAdvertisedAddressIsNotUsed(boolean needsCredentials) {
    try (RemoteGateway other = RemoteGateway.store()) {
      other.cluster = "another";
      other.error = needsCredentials ? problem(401, "urn:synod:unauthorized") : Optional.empty();
      own.headers = Map.of("Synod-Nodes", "n1=127.0.0.1:" + other.port(), "Synod-Leader", "n1");

      client.put("a", "1").block();

      assertThat(other.requests).hasPositiveValue();
      own.headers = Map.of();
      try (SynodClient reader = SynodClient.connect("127.0.0.1:" + own.port())) {
        assertThat(reader.get("a").block().text()).hasValue("1");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"400, about:blank", "503, about:blank", "500, urn:synod:internal"})
  void anErrorThatIsNoRefusalLeavesTheOutcomeUnknown(int status, String type) {
    client.put("a", "1").block();
    own.error = problem(status, type);

    assertThatThrownBy(client.put("a", "2")::block).isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void aNodesOwnRefusalMeansNotApplied() {
    client.put("a", "1").block();
    own.error = problem(403, "urn:synod:forbidden");

    assertThatThrownBy(client.put("a", "2")::block).isInstanceOf(RefusedException.class);
  }
}
