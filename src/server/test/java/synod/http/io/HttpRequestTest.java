package synod.http.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.MultiMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class HttpRequestTest {
  @Test
  void aHandlerLearnsOfADisconnectThatHasAlreadyHappened() {
    HttpRequest request =
        new HttpRequest("GET", "/", MultiMap.caseInsensitiveMultiMap(), null, "::1");
    AtomicBoolean hasRun = new AtomicBoolean();
    request.disconnected();
    request.onDisconnect(() -> hasRun.set(true));
    assertThat(hasRun).isTrue();
  }
}
