package synod.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import synod.client.internal.NodeRotation.Trouble;

class NodeRotationTest {
  private final NodeRotation<String> rotation = new NodeRotation<>(List.of("a", "b", "c"), 2);

  @Test
  void aLateFailureDoesNotSkipTheNextNode() {
    String first = rotation.current();

    rotation.failed(first, new Trouble("broken", ConnectionFailure.BROKEN));
    rotation.failed(first, new Trouble("off", ConnectionFailure.UNREACHABLE));

    assertThat(rotation.current()).isEqualTo("a");
    Throwable failure = new RuntimeException(ConnectionException.of(rotation.troubles().values()));
    assertThat(ConnectionException.among(failure)).containsExactly(ConnectionFailure.UNREACHABLE);
  }

  @Test
  void aRequestPausesOnlyAfterEachRound() {
    assertThat(IntStream.rangeClosed(1, 10).mapToObj(n -> NodeRotation.pause(n, 2).toMillis()))
        .containsExactly(0L, 20L, 0L, 40L, 0L, 80L, 0L, 160L, 0L, 160L);
  }
}
