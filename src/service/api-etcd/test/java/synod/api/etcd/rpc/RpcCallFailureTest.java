package synod.api.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Tests the status that a failed call returns. */
class RpcCallFailureTest {
  @Test
  void anErrorKeepsItsStatusWhenSeveralStagesHaveWrappedIt() {
    Throwable failure = new CompletionException(new CompletionException(EtcdError.NO_LEADER));

    assertThat(EtcdError.of(failure)).isSameAs(EtcdError.NO_LEADER);
  }
}
