package synod.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** The status with which a failed call ends. */
class ExchangeFailureTest {
  @Test
  void aRefusalKeepsItsStatusWhenSeveralStagesHaveWrappedIt() {
    Throwable failure = new CompletionException(new CompletionException(Refusal.NO_LEADER));

    assertThat(Exchange.refusal(failure)).isSameAs(Refusal.NO_LEADER);
  }
}
