package synod.cli.node;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;
import synod.platform.concurrent.Causes;

/**
 * Reports readiness to systemd, for units with {@code Type=notify}. By default systemd ignores
 * every sender except the main process. Java cannot send to a Unix datagram socket, so this class
 * calls the C library.
 */
final class Systemd {
  static final short AF_UNIX = 1;
  static final int SOCK_DGRAM = 2;

  /** The functions of the C library that send a datagram. */
  interface Sockets extends Library {
    int socket(int domain, int type, int protocol) throws LastErrorException;

    int connect(int socket, byte[] address, int length) throws LastErrorException;

    NativeLong write(int socket, byte[] data, NativeLong length) throws LastErrorException;

    int close(int socket);
  }

  private Systemd() {}

  /**
   * Sends {@code READY=1} if systemd expects it. A failure is logged.
   *
   * @param libraries where to unpack native code, because /tmp may be mounted noexec
   */
  static void notifyReady(Path libraries) {
    String socket = System.getenv("NOTIFY_SOCKET");
    if (socket == null) {
      return;
    }
    System.getProperties().putIfAbsent("jna.tmpdir", libraries.toString());
    try {
      send(socket, "READY=1");
    } catch (LastErrorException | LinkageError e) {
      LoggerFactory.getLogger(Systemd.class)
          .warn(
              "could not report to systemd at {} that the node is ready: {}",
              socket,
              Causes.message(e));
    }
  }

  /** Sends one datagram from this process. */
  static void send(String socket, String message) {
    Sockets c = Native.load(Platform.C_LIBRARY_NAME, Sockets.class);
    byte[] address = address(socket);
    byte[] data = message.getBytes(StandardCharsets.UTF_8);
    int descriptor = c.socket(AF_UNIX, SOCK_DGRAM, 0);
    try {
      c.connect(descriptor, address, address.length);
      c.write(descriptor, data, new NativeLong(data.length));
    } finally {
      c.close(descriptor);
    }
  }

  /** Encodes Linux's {@code sockaddr_un}. A leading {@code @} selects the abstract namespace. */
  static byte[] address(String socket) {
    byte[] path = socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Short.BYTES + path.length)
        .order(ByteOrder.nativeOrder())
        .putShort(AF_UNIX)
        .put(path)
        .array();
  }
}
