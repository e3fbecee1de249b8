package synod.benchmarks.feature;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;

/** Turns the calls of a listener into a stream, which fails when the listener does. Thread-safe. */
final class Inbox<T> {
  private final BlockingQueue<Supplier<T>> queue = new LinkedBlockingQueue<>();

  void add(T element) {
    queue.add(() -> element);
  }

  void fail(Throwable cause) {
    queue.add(
        () -> {
          throw new CommandFailedException("a watch ended: " + cause, cause);
        });
  }

  Stream<T> stream() {
    return Stream.generate(() -> Calls.unchecked(queue::take).get());
  }
}
