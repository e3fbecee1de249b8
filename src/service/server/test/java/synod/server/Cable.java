package synod.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP proxy whose connections can be broken in two ways. */
public final class Cable implements AutoCloseable {
  private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "cable");
            thread.setDaemon(true);
            return thread;
          });
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile int target;
  private volatile boolean isCut;
  private volatile boolean isPlugged = true;

  public Cable(int port) throws IOException {
    target = port;
    threads.execute(this::accept);
  }

  public int port() {
    return socket.getLocalPort();
  }

  /** Silently drops all data from now on, so that neither end notices. */
  public void cut() {
    isCut = true;
  }

  /** Closes all connections, so that both ends notice, as they do when a node dies. */
  public synchronized void unplug() throws IOException {
    isPlugged = false;
    for (Socket each : sockets) {
      each.close();
    }
  }

  public void plugIn() {
    isPlugged = true;
  }

  /** Closes all connections, and leads new ones to another port. */
  public synchronized void moveTo(int port) throws IOException {
    unplug();
    target = port;
    plugIn();
  }

  private void accept() {
    while (true) {
      try {
        connect(socket.accept());
      } catch (IOException closed) {
        return;
      }
    }
  }

  /** Synchronized, so that {@link #unplug} cannot miss a connection that is being set up. */
  private synchronized void connect(Socket from) throws IOException {
    if (!isPlugged) {
      from.close();
      return;
    }
    Socket to = new Socket(InetAddress.getLoopbackAddress(), target);
    sockets.addAll(List.of(from, to));
    threads.execute(() -> copy(from, to));
    threads.execute(() -> copy(to, from));
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[8192];
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int bytes = in.read(buffer); bytes >= 0; bytes = in.read(buffer)) {
        if (!isCut) {
          out.write(buffer, 0, bytes);
        }
      }
    } catch (IOException closed) {
      return;
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
    unplug();
    threads.shutdownNow();
  }
}
