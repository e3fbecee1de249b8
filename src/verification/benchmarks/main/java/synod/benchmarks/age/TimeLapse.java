package synod.benchmarks.age;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import synod.benchmarks.cluster.Retry;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Poll;

/**
 * Moves the clocks of this process and its children, which have all loaded {@code time-lapse.c}.
 */
final class TimeLapse {
  /** Shorter than the 30 s after which a node closes the connection of a silent peer. */
  static final Duration STEP = Duration.ofSeconds(25);

  private static final VarHandle NANOS =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private final ByteBuffer offset;

  TimeLapse() throws IOException {
    try (FileChannel file = FileChannel.open(Path.of(System.getenv("TIME_LAPSE")), READ, WRITE)) {
      offset = file.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
    }
  }

  void jump() {
    long before = System.nanoTime();
    NANOS.getAndAdd(offset, 0, STEP.toNanos());
    if (System.nanoTime() - before < STEP.toNanos()) {
      throw new CommandFailedException(
          "the clock does not jump. Use Linux with glibc, and a source tree without spaces or colons in its path");
    }
  }

  /**
   * Waits for a condition that may need one of the raised timeouts to pass. The pause between two
   * jumps lets handshakes complete, whose timeouts are fixed.
   */
  void await(String otherwise, Retry.Attempt<Boolean> condition) {
    Retry.await(
        Duration.ofHours(1),
        otherwise,
        () -> {
          jump();
          Poll.pause(1000);
          return condition.run();
        });
  }
}
