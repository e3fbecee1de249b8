package synod.api.http.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import synod.net.FakeNetwork;

class HttpRequestTest {
  @Test
  void aHandlerLearnsOfADisconnectThatHasAlreadyHappened() {
    HttpRequest request = new HttpRequest(FakeNetwork.exchange("GET / HTTP/1.0"));
    AtomicBoolean hasRun = new AtomicBoolean();
    request.ended();
    request.onDisconnect(() -> hasRun.set(true));
    assertThat(hasRun).isTrue();
  }
}
