package synod.teaching.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.cli.http.HttpNode;

class StoreRequestsTest {
  private record Node(String name, String url) implements HttpNode {}

  @Test
  void aSpaceInAKeyDoesNotBecomeAPlusSign() {
    Duration second = Duration.ofSeconds(1);
    StoreRequests requests =
        new StoreRequests(new FailoverSender.Timeouts(second, second, second, second));
    Invocation get = new Invocation.Get(Bytes.utf8("a b+c"));

    assertThat(requests.read(new Node("n1", "http://127.0.0.1:1"), get).build().uri())
        .hasPath("/v1/kv/a b+c");
  }
}
