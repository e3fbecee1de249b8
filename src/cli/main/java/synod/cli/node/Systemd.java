package synod.cli.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;

/**
 * Reports readiness to systemd, for units with {@code Type=notify}. Java cannot send to a Unix
 * datagram socket, so a child process sends the message, and the unit needs {@code
 * NotifyAccess=all}.
 */
final class Systemd {
  private Systemd() {}

  /** Sends {@code READY=1} if systemd expects it. A failure is logged. */
  static void notifyReady() {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    try {
      Process sender =
          new ProcessBuilder("systemd-notify", "--ready").redirectErrorStream(true).start();
      String output = new String(sender.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (sender.onExit().join().exitValue() != 0) {
        throw new IOException(output.strip());
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(Systemd.class)
          .warn("systemd-notify could not report that the node is ready: {}", e.getMessage());
    }
  }
}
