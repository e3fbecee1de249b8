package synod.lab.fault;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import synod.cli.local.LocalNode;
import synod.lab.fault.Fault.Effect;
import synod.lab.machine.RawHttp2;

/**
 * Faults in which a client sends requests to the etcd port that are within the size limits but
 * expensive to hold in memory. The node may reject the requests in any way, but it must keep
 * running.
 */
final class HostileFaults {
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final int HOLD_MILLIS = 2_000;
  private static final int CONNECTIONS = 24;
  private static final int STREAMS = 3_900;

  private interface Attack {
    void send(RawHttp2 connection) throws IOException;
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

  private static Effect attack(Injection fault, int count, Attack attack) {
    LocalNode victim = fault.anyNode();
    List<RawHttp2> connections = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> sending = new CompletableFuture<>();
    Runnable sender =
        () -> {
          for (int i = 0; i < count && !sending.isDone(); i++) {
            RawHttp2 connection = new RawHttp2();
            connections.add(connection);
            try {
              connection.connect(fault.lab(), victim, TIMEOUT_MILLIS);
              attack.send(connection);
            } catch (IOException refused) {
              // Ignore the error, because the node is allowed to close the connection. The Nemesis
              // class detects whether the node has exited.
            }
          }
          sending.complete(null);
        };
    // Send from a separate thread, because a socket write has no timeout and blocks if the node
    // stops reading.
    new Thread(sender).start();
    fault.hold(victim.name(), HOLD_MILLIS);
    sending.completeOnTimeout(null, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
    connections.forEach(RawHttp2::close);
    long bytes = connections.stream().mapToLong(RawHttp2::sentBytes).sum();
    return new Effect(
        bytes > 10_000,
        "%d bytes were sent on %d connections".formatted(bytes, connections.size()));
  }
}
