package synod.platform.io;

import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.util.function.BiConsumer;
import jdk.net.ExtendedSocketOptions;

/**
 * The socket options with which the kernel closes an idle connection 45 s after its peer has
 * vanished. The peer's kernel answers the probes, so a process that is only slow or paused stays
 * connected.
 */
public final class TcpKeepAlive {
  private static final int IDLE_SECONDS = 20;
  private static final int INTERVAL_SECONDS = 5;
  private static final int PROBES = 5;

  /** A modular application may run without this module, and then has the kernel's default times. */
  private static final boolean IS_TUNABLE = ModuleLayer.boot().findModule("jdk.net").isPresent();

  private TcpKeepAlive() {}

  /**
   * Turns keepalive on.
   *
   * @param socket sets an option, and must ignore an option that the platform does not support
   */
  public static void enable(BiConsumer<SocketOption<Object>, Object> socket) {
    set(socket, StandardSocketOptions.SO_KEEPALIVE, true);
    if (IS_TUNABLE) {
      set(socket, ExtendedSocketOptions.TCP_KEEPIDLE, IDLE_SECONDS);
      set(socket, ExtendedSocketOptions.TCP_KEEPINTERVAL, INTERVAL_SECONDS);
      set(socket, ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);
    }
  }

  @SuppressWarnings("unchecked") // A lambda cannot implement a generic method.
  private static <T> void set(
      BiConsumer<SocketOption<Object>, Object> socket, SocketOption<T> option, T value) {
    socket.accept((SocketOption<Object>) option, value);
  }
}
