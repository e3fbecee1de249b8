package shop;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.embedded.SynodReplica;

/** A web application that is a client of the store. Its main method also embeds the store. */
@SpringBootApplication
public class Shop {
  @Bean
  SynodClient client(@Value("${store.addresses}") String[] addresses) {
    return SynodClient.connect(
        ClientSettings.builder()
            .address(addresses[0])
            .requestTimeout(Duration.ofMinutes(1))
            .build());
  }

  @RestController
  static class Orders {
    private final SynodClient store;

    Orders(SynodClient store) {
      this.store = store;
    }

    @GetMapping("/order")
    CompletionStage<String> order() {
      return store.put("order", "two chairs").thenApply(written -> "the order is stored");
    }
  }

  /** The arguments are a data directory, a peer port and a client port. */
  public static void main(String[] arguments) throws InterruptedException {
    int clientPort = Integer.parseInt(arguments[2]);
    try (SynodReplica replica =
            SynodReplica.builder("n1")
                .dataDirectory(Path.of(arguments[0]))
                .member("n1", "127.0.0.1", Integer.parseInt(arguments[1]), clientPort)
                .serveClients(true)
                .start();
        ConfigurableApplicationContext context =
            SpringApplication.run(Shop.class, "--store.addresses=127.0.0.1:" + clientPort)) {
      replica.awaitReady(Duration.ofMinutes(1));
      System.out.println(get(context.getEnvironment().getProperty("local.server.port") + "/order"));
      System.out.println(get(clientPort + "/metrics"));
      System.out.println(get(clientPort + "/"));
    }
  }

  private static String get(String portAndPath) {
    return WebClient.create("http://127.0.0.1:" + portAndPath)
        .get()
        .retrieve()
        .bodyToMono(String.class)
        .block();
  }
}
