package synod.cli.node;

import static java.lang.foreign.MemoryLayout.PathElement.groupElement;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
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

  private Systemd() {}

  /** Sends {@code READY=1} if systemd expects it. A failure is logged. */
  static void notifyReady() {
    String socket = System.getenv("NOTIFY_SOCKET");
    if (socket == null) {
      return;
    }
    try {
      send(socket, "READY=1");
    } catch (IOException | RuntimeException e) {
      LoggerFactory.getLogger(Systemd.class)
          .warn(
              "could not report to systemd at {} that the node is ready: {}",
              socket,
              Causes.message(e));
    }
  }

  /** Sends one datagram from this process. */
  static void send(String socket, String message) throws IOException {
    byte[] address = address(socket);
    byte[] data = message.getBytes(StandardCharsets.UTF_8);
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = call("socket", (int) AF_UNIX, SOCK_DGRAM, 0);
      try {
        call("connect", descriptor, arena.allocateFrom(JAVA_BYTE, address), address.length);
        call("write", descriptor, arena.allocateFrom(JAVA_BYTE, data), (long) data.length);
      } finally {
        call("close", descriptor);
      }
    }
  }

  /**
   * Calls a function of the C library that returns a small number, or -1 for a failure.
   *
   * @param arguments each an Integer, a Long or a MemorySegment
   */
  @SuppressWarnings("restricted") // The launchers and the jar's manifest enable native access.
  static int call(String name, Object... arguments) throws IOException {
    Linker linker = Linker.nativeLinker();
    MemoryLayout[] types = Stream.of(arguments).map(Systemd::layout).toArray(MemoryLayout[]::new);
    MethodHandle function =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow(name),
            FunctionDescriptor.of(JAVA_INT, types),
            Linker.Option.captureCallState("errno"));
    MethodHandle strerror =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("strerror"),
            FunctionDescriptor.of(ADDRESS, JAVA_INT));
    StructLayout stateLayout = Linker.Option.captureStateLayout();
    String reason;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(stateLayout);
      int result = (int) function.bindTo(state).invokeWithArguments(arguments);
      if (result != -1) {
        return result;
      }
      int errno = state.get(JAVA_INT, stateLayout.byteOffset(groupElement("errno")));
      reason =
          ((MemorySegment) strerror.invokeExact(errno)).reinterpret(Long.MAX_VALUE).getString(0);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + name, e);
    }
    throw new IOException(reason);
  }

  private static MemoryLayout layout(Object argument) {
    if (argument instanceof MemorySegment) {
      return ADDRESS;
    }
    return argument instanceof Long ? JAVA_LONG : JAVA_INT;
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
