package synod.server.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;

/** Sends HTTP requests with one token. */
final class WebClient {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Socket silent = new Socket();
  private final int port;
  private final String token;

  WebClient(int port, String token) {
    this.port = port;
    this.token = token;
  }

  /** Returns the unread body of a success; null for the status 404. */
  InputStream send(String method, String target, String body) {
    return send(method, target, body.getBytes(UTF_8));
  }

  InputStream send(String method, String target, byte[] body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
            .header("Authorization", "Bearer " + token)
            .build();
    try {
      HttpResponse<InputStream> response =
          client.send(request, HttpResponse.BodyHandlers.ofInputStream());
      if (response.statusCode() < 300) {
        return response.body();
      }
      String problem = text(response.body());
      return switch (response.statusCode()) {
        case 403 -> throw new Door.Denied();
        case 404 -> null;
        default -> throw new AssertionError(problem);
      };
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Calls etcd's JSON API with a request that is written with single quotes. */
  InputStream call(String method, String request) {
    return send("POST", "/v3/" + method, request.replace('\'', '"'));
  }

  /**
   * Sends copies of a request on one connection, and reads no response.
   *
   * @param line the method and the target
   * @param length the length of the body of which only a half is sent
   */
  void abandon(String line, int length, int copies) {
    String head =
        "%s HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer %s\r\nContent-Length: %s\r\n\r\n"
            .formatted(line, token, length);
    try {
      silent.setReceiveBufferSize(4096);
      silent.connect(new InetSocketAddress("127.0.0.1", port));
      silent.getOutputStream().write(head.repeat(copies).getBytes(UTF_8));
      silent.getOutputStream().write(new byte[length / 2]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void close() {
    client.shutdownNow();
    try {
      silent.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String text(InputStream body) {
    try (body) {
      return new String(body.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static JsonNode json(InputStream body) {
    return json(text(body));
  }

  static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  static String decoded(JsonNode base64) {
    return new String(Base64.getDecoder().decode(base64.asText()), UTF_8);
  }
}
