package synod.node.peer.akka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import synod.node.message.Bundle;

/**
 * Collects the messages for each peer into a {@link Bundle}, because Akka's cost depends on the
 * number of messages far more than on their size. The first message queues a task on the loop,
 * which sends all bundles. A message therefore waits only for work that was already queued.
 * Thread-safe.
 */
final class Outbox {
  /** A message's size is an estimate, so many small ones could exceed Akka's frame. */
  static final int MAX_PARTS = 64;

  /** Sends the parts of one bundle to a peer. */
  interface Receiver {
    void send(List<Bundle.Part> parts);
  }

  private static final class Open {
    final List<Bundle.Part> parts = new ArrayList<>();
    long bytes;
  }

  private final Executor loop;

  /** The unsent bundles. */
  private final Map<Receiver, Open> open = new HashMap<>();

  private boolean isFlushQueued;

  Outbox(Executor loop) {
    this.loop = loop;
  }

  /**
   * Adds a message to the bundle for a receiver. A bundle without room is sent at once.
   *
   * @param maxBytes the limit for the sum of a bundle's {@code bytes}
   */
  synchronized void add(Receiver to, Bundle.Part part, long bytes, long maxBytes) {
    Open bundle = open.get(to);
    if (bundle != null && (bundle.bytes + bytes > maxBytes || bundle.parts.size() == MAX_PARTS)) {
      to.send(bundle.parts);
      bundle = null;
    }
    if (bundle == null) {
      bundle = new Open();
      open.put(to, bundle);
    }
    bundle.parts.add(part);
    bundle.bytes += bytes;
    queueFlush();
  }

  /** Makes sure that a receiver gets a bundle, even if no message is added. */
  synchronized void open(Receiver to) {
    open.putIfAbsent(to, new Open());
    queueFlush();
  }

  private void queueFlush() {
    if (!isFlushQueued) {
      isFlushQueued = true;
      try {
        loop.execute(this::flush);
      } catch (RejectedExecutionException stopped) {
        flush();
      }
    }
  }

  private synchronized void flush() {
    isFlushQueued = false;
    try {
      open.forEach((to, bundle) -> to.send(bundle.parts));
    } finally {
      open.clear();
    }
  }
}
