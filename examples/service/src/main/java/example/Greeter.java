package example;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import synod.client.PrefixCache;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.model.KeyValue;

/** A web service that picks up configuration changes from the store without a restart. */
public final class Greeter implements AutoCloseable {
  private final PrefixCache config;
  private final HttpServer server;

  /** Loads the configuration and then listens on the port; 0 picks a free port. */
  public Greeter(SynodClient store, int port) throws IOException {
    config = store.cache("greeter/", (cache, changes) -> announce(cache)).block();
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    server.createContext("/", this::greet);
    server.start();
  }

  /**
   * @param addresses HTTP addresses of nodes, as in 127.0.0.1:8081
   */
  public static void main(String[] addresses) throws IOException {
    Greeter greeter = new Greeter(SynodClient.connect(ClientSettings.of(addresses)), 9000);
    System.out.println("serving at " + greeter.address());
  }

  public URI address() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
  }

  private static void announce(PrefixCache config) {
    System.out.println("configuration of revision " + config.revision());
  }

  private void greet(HttpExchange exchange) throws IOException {
    String greeting = config.get("greeter/greeting").map(KeyValue::text).orElse("Hello");
    byte[] body = (greeting + "\n").getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    config.close();
  }
}
