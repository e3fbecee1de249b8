package synod.access.memory;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import synod.access.loop.EventLoop;

/** An event loop without a thread, whose time a test advances. */
final class FakeLoop {
  private final EmbeddedChannel host = new EmbeddedChannel();
  final EventLoop loop = new EventLoop(host.eventLoop());

  void advance(Duration time) {
    host.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
    do {
      host.runPendingTasks();
    } while (host.hasPendingTasks());
  }

  /** Lets time pass in steps, between which the loop runs as it does on a healthy node. */
  void runFor(Duration time) {
    for (int i = 0; i < time.toMillis() / 50; i++) {
      advance(Duration.ofMillis(50));
    }
  }
}
