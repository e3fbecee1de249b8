package synod.benchmarks.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import synod.cli.io.CommandFailedException;
import synod.node.config.FreePorts;
import synod.platform.concurrent.Causes;

/**
 * Forwards TCP connections on this machine, and delays their bytes by half a round trip in each
 * direction. It needs neither root nor netem, but does not imitate loss or TCP's congestion
 * control. It uses threads, because a selector rounds its waits to milliseconds. Thread-safe.
 */
public final class DelayRelay implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int CHUNKS_IN_FLIGHT_MAX = 4_096;

  private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();
  private volatile long oneWayNanos;

  /** Bytes in flight. An empty chunk marks the end of the connection. */
  private record Chunk(byte[] bytes, long dueNanos) {}

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  /** Sets the round trip, also of open connections. It is zero at first. */
  public void setRoundTrip(Duration roundTrip) {
    oneWayNanos = roundTrip.toNanos() / 2;
  }

  /**
   * Listens on the port that a node advertises, and returns the port on which the node must listen.
   */
  int intercept(int advertised) {
    int target = FreePorts.find(1).get(0);
    try {
      ServerSocket listener = new ServerSocket(advertised, 0, InetAddress.getByName(LOOPBACK));
      listeners.add(listener);
      start(
          () -> {
            while (!listener.isClosed()) {
              Socket near = listener.accept();
              start(() -> serve(near, target));
            }
          });
      return target;
    } catch (IOException e) {
      throw new CommandFailedException(
          "the relay cannot listen on port " + advertised + ": " + Causes.message(e), e);
    }
  }

  private void serve(Socket near, int target) throws IOException, InterruptedException {
    try (near;
        Socket far = new Socket(LOOPBACK, target)) {
      start(() -> forward(far, near));
      forward(near, far);
    }
  }

  /** Forwards one direction, and closes the whole connection when that direction ends. */
  private void forward(Socket from, Socket to) throws IOException, InterruptedException {
    BlockingQueue<Chunk> inFlight = new ArrayBlockingQueue<>(CHUNKS_IN_FLIGHT_MAX);
    start(() -> read(from, inFlight));
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (Chunk chunk = inFlight.take(); chunk.bytes().length > 0; chunk = inFlight.take()) {
        while (chunk.dueNanos() - System.nanoTime() > 0) {
          LockSupport.parkNanos(chunk.dueNanos() - System.nanoTime());
        }
        to.getOutputStream().write(chunk.bytes());
      }
    } finally {
      // The reader may be waiting for space.
      inFlight.clear();
    }
  }

  private void read(Socket from, BlockingQueue<Chunk> inFlight)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[CHUNK_BYTES];
    try {
      for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
        inFlight.put(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + oneWayNanos));
      }
    } finally {
      inFlight.put(new Chunk(new byte[0], 0));
    }
  }

  private static void start(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException closed) {
                // A node is not running or has disconnected, which its peer sees as a closed
                // connection.
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "bench-relay");
    thread.setDaemon(true);
    thread.start();
  }

  /** Stops listening. An open connection ends when one of its nodes stops. */
  @Override
  public void close() {
    try {
      for (ServerSocket listener : listeners) {
        listener.close();
      }
    } catch (IOException e) {
      throw new CommandFailedException("the relay cannot be closed: " + Causes.message(e), e);
    }
  }
}
