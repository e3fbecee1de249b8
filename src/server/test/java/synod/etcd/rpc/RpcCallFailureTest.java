package synod.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** The status with which a failed call ends. */
class RpcCallFailureTest {
  @Test
  void anErrorKeepsItsStatusWhenSeveralStagesHaveWrappedIt() {
    Throwable failure = new CompletionException(new CompletionException(EtcdError.NO_LEADER));

    assertThat(EtcdError.of(failure)).isSameAs(EtcdError.NO_LEADER);
  }
}
