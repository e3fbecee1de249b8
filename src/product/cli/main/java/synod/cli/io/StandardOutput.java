package synod.cli.io;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import synod.platform.concurrent.Causes;

/**
 * A standard output that ends the process when it cannot be written. The JVM ignores SIGPIPE, and
 * {@link PrintStream} hides errors, so a command would otherwise outlive its reader and report
 * success on a full disk. Thread-safe.
 */
public final class StandardOutput extends OutputStream {
  private final FileOutputStream target = new FileOutputStream(FileDescriptor.out);

  /** The exit code for the first failed write; 0 until a write fails. */
  private volatile int failure;

  /** Makes this stream the target of {@link System#out}. */
  public void install() {
    String encoding =
        System.getProperty("stdout.encoding", System.getProperty("sun.stdout.encoding"));
    boolean isKnown = encoding != null && Charset.isSupported(encoding);
    System.setOut(
        new PrintStream(
            this, true, isKnown ? Charset.forName(encoding) : Charset.defaultCharset()));
  }

  /** Returns the exit code of the process, which is the command's own unless output was lost. */
  public int exitCode(int ofCommand) {
    return failure == 0 ? ofCommand : failure;
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    if (failure != 0) {
      return;
    }
    try {
      target.write(bytes, offset, length);
    } catch (IOException e) {
      if (isPipe()) {
        failure = ExitCodes.READER_GONE;
      } else {
        System.err.println("synod: the output is lost: " + Causes.message(e));
        failure = ExitCodes.OUTPUT_LOST;
      }
      // Shutdown hooks may print, so the thread that waits for them must not hold the stream's
      // locks.
      new Thread(() -> System.exit(failure), "output-lost").start();
    }
  }

  /**
   * Java reports a broken pipe only in translated text, but a pipe differs from a file in that it
   * has no position.
   */
  private boolean isPipe() {
    try {
      return target.getChannel().position() < 0;
    } catch (IOException noPosition) {
      return true;
    }
  }
}
