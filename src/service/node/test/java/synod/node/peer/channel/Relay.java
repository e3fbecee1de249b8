package synod.node.peer.channel;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A TCP relay between two nodes that can become slow or silent. */
final class Relay implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  private final AtomicInteger connections = new AtomicInteger();
  private volatile int target;
  private volatile long pauseNanos;

  /** Only connections of the current generation carry data. */
  private volatile int generation;

  Relay(int target) throws IOException {
    this.target = target;
    start(this::accept);
  }

  int connections() {
    return connections.get();
  }

  int port() {
    return server.getLocalPort();
  }

  /** Silences the open connections without closing them. New connections go to the given port. */
  void vanish(int nextTarget) {
    target = nextTarget;
    generation++;
  }

  /** Makes the relay pause before it forwards each chunk of up to 64 KiB. */
  void throttle(Duration pause) {
    pauseNanos = pause.toNanos();
  }

  private void accept() {
    try {
      while (true) {
        Socket near = server.accept();
        Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
        int born = generation;
        connections.incrementAndGet();
        start(() -> pump(near, far, born));
        start(() -> pump(far, near, born));
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private void pump(Socket from, Socket to, int born) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
        LockSupport.parkNanos(pauseNanos);
        while (born != generation && !server.isClosed()) {
          LockSupport.parkNanos(10_000_000);
        }
        to.getOutputStream().write(buffer, 0, read);
      }
    } catch (IOException broken) {
      // The opposite direction of the connection has been closed too.
    }
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "relay");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
