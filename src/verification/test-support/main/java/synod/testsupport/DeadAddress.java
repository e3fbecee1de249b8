package synod.testsupport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/** A port at which connection attempts time out, because its queue of connections is full. */
public final class DeadAddress implements AutoCloseable {
  private final ServerSocket server;
  private final List<Socket> queued = new ArrayList<>();

  public DeadAddress(String address, int port) throws IOException {
    server = new ServerSocket(port, 1, InetAddress.getByName(address));
    try {
      while (true) {
        Socket socket = new Socket();
        queued.add(socket);
        socket.connect(server.getLocalSocketAddress(), 200);
      }
    } catch (SocketTimeoutException full) {
      // The kernel now drops every further attempt.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : queued) {
      socket.close();
    }
  }
}
