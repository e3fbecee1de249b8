package synod.lab.fault;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import synod.cli.local.LocalNode;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;
import synod.lab.machine.RawHttp2;

/**
 * A client sends requests of legal size to etcd's port that are costly to hold in memory. The node
 * may refuse them in any way, but it must keep running.
 */
record HostileFault(Lab lab, Attack attack) implements Fault {
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final int HOLD_MILLIS = 2_000;
  private static final int CONNECTIONS = 24;
  private static final int STREAMS = 3_900;

  /** The kinds of requests. */
  enum Attack {
    /** One gRPC message of 2 MB that consists of unknown groups within groups. */
    NESTED_FIELDS,
    /** Many HTTP/2 streams to /version that are neither finished nor read. */
    UNFINISHED_STREAMS
  }

  @Override
  public FaultKind kind() {
    return FaultKind.HOSTILE;
  }

  @Override
  public String variant() {
    return attack.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  @Override
  public Strike strike(Random random) {
    return new Attacked(lab.nodes().get(random.nextInt(lab.size())));
  }

  private final class Attacked implements Strike {
    private final LocalNode victim;
    private final List<RawHttp2> connections = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> sending = new CompletableFuture<>();

    Attacked(LocalNode victim) {
      this.victim = victim;
      // A write to a socket has no timeout, and blocks if the node stops reading.
      new Thread(this::send).start();
    }

    private void send() {
      int count = attack == Attack.NESTED_FIELDS ? 1 : CONNECTIONS;
      for (int i = 0; i < count && !sending.isDone(); i++) {
        RawHttp2 connection = new RawHttp2();
        connections.add(connection);
        try {
          connection.connect(lab, victim, TIMEOUT_MILLIS);
          if (attack == Attack.NESTED_FIELDS) {
            // As protobuf tags, these two characters open and close a group with field number 15.
            connection.call(
                "/etcdserverpb.KV/Range",
                ("{".repeat(90) + "|".repeat(90))
                    .repeat(11_600)
                    .getBytes(StandardCharsets.US_ASCII));
          } else {
            connection.openStreams("/version", STREAMS);
          }
        } catch (IOException refused) {
          // The node may close the connection. The nemesis notices if the node has exited.
        }
      }
      sending.complete(null);
    }

    @Override
    public String what() {
      return victim.name();
    }

    @Override
    public long millis() {
      return HOLD_MILLIS;
    }

    @Override
    public void heal() {
      sending.completeOnTimeout(null, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
      connections.forEach(RawHttp2::close);
    }

    @Override
    public Effect effect() {
      long bytes = connections.stream().mapToLong(RawHttp2::sentBytes).sum();
      return new Effect(
          bytes > 10_000,
          "%d bytes were sent on %d connections".formatted(bytes, connections.size()));
    }
  }
}
