package synod.api.http.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class AdminErrorMapperTest {
  @Test
  void anUnansweredChangeHasAnUnknownOutcome() {
    CompletableFuture<Void> late = CompletableFuture.failedFuture(new TimeoutException());

    assertThatThrownBy(AdminErrorMapper.ofChange("actor", late).toCompletableFuture()::join)
        .cause()
        .isInstanceOfSatisfying(
            Problem.class,
            problem -> assertThat(problem.type()).isEqualTo(Problem.Type.OUTCOME_UNKNOWN));
  }
}
