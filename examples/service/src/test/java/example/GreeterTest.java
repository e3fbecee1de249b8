package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.client.SynodClient;
import synod.junit.SynodExtension;
import synod.junit.SynodNode;

@Timeout(60)
class GreeterTest {
  @RegisterExtension static final SynodExtension synod = SynodExtension.nodes(3);

  @Test
  void theServiceFollowsItsConfigurationWhenTheLeaderDies() throws Exception {
    SynodClient store = synod.client();
    store.put("greeter/greeting", "Ahoy").block();
    try (Greeter greeter = new Greeter(store, 0)) {
      SynodNode leader = synod.leader();
      leader.cutOff(); // so that it cannot hand over
      leader.stop();
      assertEquals("Ahoy", ask(greeter));

      store.put("greeter/greeting", "Servus").block();
      awaitGreeting(greeter, "Servus");
    }
  }

  private static void awaitGreeting(Greeter greeter, String expected) throws Exception {
    while (!ask(greeter).equals(expected)) {
      Thread.sleep(10);
    }
  }

  private static String ask(Greeter greeter) throws IOException {
    try (InputStream body = greeter.address().toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }
}
