package plain;

import java.nio.file.Path;
import java.time.Duration;
import synod.client.SynodClient;
import synod.embedded.SynodReplica;

public final class Main {
  /** The only argument is a data directory. */
  public static void main(String[] arguments) throws InterruptedException {
    try (SynodReplica replica =
            SynodReplica.builder("n1")
                .dataDirectory(Path.of(arguments[0]))
                .serveClients(true)
                .start();
        SynodClient store = replica.client()) {
      replica.awaitReady(Duration.ofMinutes(1));
      store.put("order", "two chairs").block();
      System.out.println("the order is stored by " + Main.class.getModule());
    }
  }
}
