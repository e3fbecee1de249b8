package synod.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ExchangeWorkTest {
  private final Exchange exchange = FakeNetwork.exchange("GET / HTTP/1.1\r\nHost: x");

  @Test
  void workCountsFromItsStartUntilItsContinuationHasReturned() {
    CompletableFuture<String> task = new CompletableFuture<>();
    List<Boolean> counted = new ArrayList<>();
    exchange
        .scope()
        .work(
            () -> {
              counted.add(exchange.scope().isWorking());
              return task;
            },
            (result, failure) -> counted.add(exchange.scope().isWorking()));
    task.complete("done");

    assertThat(counted).containsExactly(true, true);
    assertThat(exchange.scope().isWorking()).isFalse();
  }

  @Test
  void workEndsAlthoughItsContinuationThrows() {
    exchange
        .scope()
        .work(
            () -> CompletableFuture.completedFuture("done"),
            (result, failure) -> {
              throw new IllegalStateException();
            });

    assertThat(exchange.scope().isWorking()).isFalse();
  }

  @Test
  void theContinuationLearnsThatTheStartHasThrown() {
    List<Throwable> failures = new ArrayList<>();
    exchange
        .scope()
        .work(
            () -> {
              throw new IllegalStateException();
            },
            (result, failure) -> failures.add(failure));

    assertThat(failures).singleElement().isInstanceOf(IllegalStateException.class);
    assertThat(exchange.scope().isWorking()).isFalse();
  }

  @Test
  void aClientDoesNotWaitForeverForAContinuationThatHasThrown() {
    FakeNetwork network = new FakeNetwork(1 << 20);
    network.serve(
        each ->
            each.scope()
                .work(
                    () -> CompletableFuture.completedFuture("done"),
                    (result, failure) -> {
                      throw new IllegalStateException("expected by this test");
                    }));

    assertThat(network.connect("10.0.0.1").send("GET / HTTP/1.0\r\n\r\n").isOpen()).isFalse();
  }
}
