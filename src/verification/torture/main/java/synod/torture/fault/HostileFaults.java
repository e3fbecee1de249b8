package synod.torture.fault;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.local.LocalNode;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.testsupport.RawHttp2;
import synod.torture.fault.Fault.Effect;
import synod.torture.machine.Lab;

/**
 * Faults in which a client sends input that is within the size limits, but expensive in memory or
 * in time. The node may reject the input in any way, but it must keep running, and {@link Nemesis}
 * fails the run if the cluster elects a leader meanwhile.
 */
final class HostileFaults {
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final int HOLD_MILLIS = 2_000;
  private static final int CONNECTIONS = 24;
  private static final int STREAMS = 3_900;

  private static final int WATCHES = 8_000;
  private static final int WATCHED_KEYS = 1_000;
  private static final int KEYS_PER_TRANSACTION = 100;
  private static final int HELLOS = 300;
  private static final String WATCH = "/etcdserverpb.Watch/Watch";
  private static final ByteString PREFIX = ByteString.copyFromUtf8("hostile/");
  private static final ByteString PREFIX_END = ByteString.copyFromUtf8("hostile0");

  private interface SocketAttack {
    /** Returns the socket that must stay referenced to keep the connection open. */
    Socket send(Socket socket, LocalNode victim) throws IOException;
  }

  private interface Attack {
    void send(Http2Attacker connection) throws IOException, Http2Exception;
  }

  private HostileFaults() {}

  /** Sends a 2 MB gRPC message that consists of nested unknown protobuf groups. */
  static Effect nestedFields(Injection fault) {
    // As protobuf tags, these two characters open and close a group with field number 15.
    byte[] message =
        ("{".repeat(90) + "|".repeat(90)).repeat(11_600).getBytes(StandardCharsets.US_ASCII);
    return attack(fault, 1, connection -> connection.call("/etcdserverpb.KV/Range", message));
  }

  /**
   * Opens many HTTP/2 streams to /version, and neither completes the requests nor reads the
   * responses.
   */
  static Effect unfinishedStreams(Injection fault) {
    return attack(fault, CONNECTIONS, connection -> connection.openStreams("/version", STREAMS));
  }

  /** Floods a connection that has thousands of open streams with SETTINGS frames. */
  static Effect settings(Injection fault) {
    return attack(
        fault,
        1,
        connection -> {
          connection.openStreams("/version", 2_000);
          connection.changeSettings(4_000);
        });
  }

  static Effect resets(Injection fault) {
    return attack(fault, 2, connection -> connection.resetStreams(5_000));
  }

  /** Leaves up to 8 MB of requests on a watch stream whose responses are blocked. */
  static Effect backlog(Injection fault) {
    byte[] messages = Arrays.copyOf(watches(1_000), 8_000_000);
    return attack(fault, 1, connection -> connection.stream(WATCH, messages));
  }

  /** Asks for a large value many times, and reads none of the responses. */
  static Effect unreadAnswers(Injection fault) {
    ByteString value = ByteString.copyFrom(new byte[1_000_000]);
    Injection.ask(
        "a large value is written",
        fault.lab().nodes(),
        node -> post(fault, node, "put", Map.of("key", base64(PREFIX), "value", base64(value))));
    byte[] read = RangeRequest.newBuilder().setKey(PREFIX).build().toByteArray();
    Effect effect =
        attack(fault, 8, connection -> connection.callMany("/etcdserverpb.KV/Range", read, 120));
    deleteKeys(fault);
    return effect;
  }

  /** Opens thousands of watches of one prefix, and deletes all of its keys in one request. */
  static Effect overlappingWatches(Injection fault) {
    for (int first = 0; first < WATCHED_KEYS; first += KEYS_PER_TRANSACTION) {
      List<?> puts =
          IntStream.range(first, first + KEYS_PER_TRANSACTION)
              .mapToObj(i -> base64(PREFIX.concat(ByteString.copyFromUtf8(Integer.toString(i)))))
              .map(key -> Map.of("request_put", Map.of("key", key)))
              .toList();
      Injection.ask(
          "keys are written",
          fault.lab().nodes(),
          node -> post(fault, node, "txn", Map.of("success", puts)));
    }
    byte[] messages = watches(WATCHES);
    return attack(
        fault, 1, connection -> connection.stream(WATCH, messages), () -> deleteKeys(fault));
  }

  private static byte[] watches(int count) {
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder().setKey(PREFIX).setRangeEnd(PREFIX_END);
    byte[] one =
        RawHttp2.framed(WatchRequest.newBuilder().setCreateRequest(create).build().toByteArray());
    ByteBuffer all = ByteBuffer.allocate(count * one.length);
    while (all.hasRemaining()) {
      all.put(one);
    }
    return all.array();
  }

  private static void deleteKeys(Injection fault) {
    Map<String, String> range = Map.of("key", base64(PREFIX), "range_end", base64(PREFIX_END));
    Injection.ask(
        "keys are deleted", fault.lab().nodes(), node -> post(fault, node, "deleterange", range));
  }

  private static HttpAnswer post(
      Injection fault, LocalNode node, String method, Map<String, ?> body) throws IOException {
    return fault
        .lab()
        .http(Duration.ofMillis(TIMEOUT_MILLIS))
        .ask(Http.request("POST", node.url() + "/v3/kv/" + method, body))
        .requireOk();
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Requests a path with 32,000 segments. */
  static Effect longPaths(Injection fault) {
    return attackSockets(
        fault,
        CONNECTIONS,
        (socket, victim) ->
            fault.lab().request(socket, victim, "/".repeat(32_000), TIMEOUT_MILLIS));
  }

  /** Replays one TLS ClientHello on hundreds of connections. */
  static Effect clientHellos(Injection fault) {
    ByteBuffer hello = ByteBuffer.allocate(1 << 15);
    try {
      SSLEngine engine = SSLContext.getDefault().createSSLEngine();
      engine.setUseClientMode(true);
      engine.wrap(ByteBuffer.allocate(0), hello);
    } catch (GeneralSecurityException | SSLException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
    return attackSockets(
        fault,
        HELLOS,
        (socket, victim) -> {
          socket.connect(Lab.clientAddress(victim), TIMEOUT_MILLIS);
          socket.getOutputStream().write(hello.array(), 0, hello.position());
          return socket;
        });
  }

  private static Effect attackSockets(Injection fault, int count, SocketAttack attack) {
    LocalNode victim = fault.leaderOrAny();
    List<Socket> sockets = Stream.generate(Socket::new).limit(count).toList();
    List<Socket> sent = new ArrayList<>();
    for (Socket socket : sockets) {
      try {
        sent.add(attack.send(socket, victim));
      } catch (IOException refused) {
        break; // The node may close connections, and further attempts could each take long.
      }
    }
    fault.hold(victim.name(), HOLD_MILLIS);
    sockets.forEach(SlowReadersFault::close);
    return new Effect(!sent.isEmpty(), sent.size() + " connections have sent their input");
  }

  private static Effect attack(Injection fault, int count, Attack attack) {
    return attack(fault, count, attack, () -> {});
  }

  /**
   * @param whenSent runs after the attack has been sent, while its connections are still open
   */
  private static Effect attack(Injection fault, int count, Attack attack, Runnable whenSent) {
    LocalNode victim = fault.leaderOrAny();
    List<Http2Attacker> connections = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> sending = new CompletableFuture<>();
    Runnable sender =
        () -> {
          for (int i = 0; i < count && !sending.isDone(); i++) {
            Http2Attacker connection = new Http2Attacker();
            connections.add(connection);
            try {
              connection.connect(fault.lab(), victim, TIMEOUT_MILLIS);
              attack.send(connection);
            } catch (IOException | Http2Exception refused) {
              // Ignore the error, because the node is allowed to close the connection. The Nemesis
              // class detects whether the node has exited.
            }
          }
          sending.complete(null);
        };
    // Send from a separate thread, because a socket write has no timeout and blocks if the node
    // stops reading.
    new Thread(sender).start();
    try {
      sending.completeOnTimeout(null, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
      whenSent.run();
      fault.hold(victim.name(), HOLD_MILLIS);
    } finally {
      connections.forEach(Http2Attacker::close);
    }
    long bytes = connections.stream().mapToLong(Http2Attacker::sentBytes).sum();
    return new Effect(
        bytes > 10_000,
        "%d bytes were sent on %d connections".formatted(bytes, connections.size()));
  }
}
