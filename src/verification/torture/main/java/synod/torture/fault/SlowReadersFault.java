package synod.torture.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import synod.cli.http.Http;
import synod.cli.local.LocalNode;
import synod.torture.fault.Fault.Effect;
import synod.torture.machine.Lab;

/**
 * A fault in which clients request all changes, a key listing and a large value from a node, but
 * never read the responses. The node must keep serving all other clients.
 */
final class SlowReadersFault {
  private static final int READERS = 48;
  private static final int CONNECT_MILLIS = 2_000;

  /** Receive buffer size of the clients that don't read. */
  private static final int RECEIVE_BYTES = 4_096;

  private static final int VALUE_BYTES = 1_000_000;

  /**
   * A generous timeout, because requests with large values are slow on a small machine and retries
   * slow them further.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final String LARGE = "/v1/kv/large";
  private static final String WATCH = "/v3/watch";
  private static final String ALL_CHANGES =
      "{\"create_request\":{\"key\":\"AA==\",\"range_end\":\"AA==\",\"start_revision\":1}}";
  private static final List<String> TARGETS =
      List.of(WATCH, "/v1/kv?prefix=large&timeout=60s", LARGE + "?timeout=60s");

  private final List<Socket> readers = new ArrayList<>();

  /**
   * References to the readers' sockets, which keep the connections open. See {@link Lab#request}.
   */
  private final List<Socket> clients = new ArrayList<>();

  private final Set<Socket> answered = new HashSet<>();

  /**
   * Applies the fault, and ends it only after the node has served a large value to another client.
   */
  Effect apply(Injection fault) {
    int millis = fault.random().nextInt(4_000, 8_000);
    LocalNode victim = fault.anyNode();
    Http http = fault.lab().http(TIMEOUT);
    put(http, fault.lab().nodes(), LARGE, "x".repeat(VALUE_BYTES));
    try {
      for (int i = 0; i < READERS; i++) {
        request(fault.lab(), victim, TARGETS.get(i % TARGETS.size()));
      }
      fault.hold(victim.name(), millis, this::watch);
      put(http, List.of(victim), "/v1/kv/small", "");
      Injection.ask(
          victim.name() + " serves other clients while some don't read",
          List.of(victim),
          node -> http.get(node.url() + LARGE).body().length >= VALUE_BYTES ? node : null);
      watch();
    } finally {
      readers.forEach(SlowReadersFault::close);
    }
    return new Effect(
        answered.size() > READERS / 2,
        "%d of %d clients were answered and read nothing".formatted(answered.size(), READERS));
  }

  private static void put(Http http, List<LocalNode> nodes, String path, String value) {
    Injection.ask(
        "a value of %d bytes is written".formatted(value.length()),
        nodes,
        node -> http.ask(Http.request("PUT", node.url() + path, value)).requireOk());
  }

  private void request(Lab lab, LocalNode victim, String target) {
    Socket socket = new Socket();
    readers.add(socket);
    try {
      socket.setReceiveBufferSize(RECEIVE_BYTES);
      String body = target.equals(WATCH) ? ALL_CHANGES : "";
      clients.add(lab.request(socket, victim, target, body, CONNECT_MILLIS));
    } catch (IOException e) {
      // The failed connection is counted as a reader that received no response.
    }
  }

  private void watch() {
    readers.stream().filter(SlowReadersFault::hasAnswer).forEach(answered::add);
  }

  private static boolean hasAnswer(Socket reader) {
    try {
      return reader.getInputStream().available() > 0;
    } catch (IOException e) {
      return false;
    }
  }

  static void close(Socket reader) {
    try {
      reader.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
