package synod.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import synod.cli.io.Timestamps;

/**
 * The output of {@code console --echo}. Each line begins with the time, in the format of the nodes'
 * logs, and with the replica that has answered the current command. Thread-safe.
 */
final class EchoOutput extends OutputStream {

  private final OutputStream out;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private volatile String replicaLabel = "";

  EchoOutput(OutputStream out) {
    this.out = out;
  }

  /** Shows a line of input, to which no replica has answered yet. */
  synchronized void echo(String input) throws IOException {
    replicaLabel = "";
    String text = input + System.lineSeparator();
    if (input.isBlank() || input.stripLeading().startsWith("#")) {
      out.write(text.getBytes(UTF_8));
    } else {
      write((Console.PROMPT + text).getBytes(UTF_8));
    }
    out.flush();
  }

  /** Attributes the following lines to a replica. Does not block. */
  void answeredBy(String replica) {
    replicaLabel = "[" + replica + "] ";
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    for (int i = 0; i < length; i++) {
      write(bytes[offset + i]);
    }
  }

  @Override
  public synchronized void write(int next) throws IOException {
    line.write(next);
    if (next == '\n') {
      out.write((Timestamps.format(Instant.now()) + " " + replicaLabel).getBytes(UTF_8));
      line.writeTo(out);
      line.reset();
      out.flush();
    }
  }
}
