package synod.node.peer.akka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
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

  private static final class Open {
    final Consumer<Bundle> receiver;
    final List<Bundle.Part> parts = new ArrayList<>();
    long bytes;

    Open(Consumer<Bundle> receiver) {
      this.receiver = receiver;
    }

    void send(long ticket) {
      receiver.accept(new Bundle(ticket, parts));
    }
  }

  private final Executor loop;

  /** The unsent bundles, by the ticket that their receiver has issued. */
  private final Map<Long, Open> open = new HashMap<>();

  Outbox(Executor loop) {
    this.loop = loop;
  }

  /**
   * Adds a message to the bundle for the issuer of a ticket. A bundle without room is sent at once.
   *
   * @param maxBytes the limit for the sum of a bundle's {@code bytes}
   */
  synchronized void add(
      long ticket, Consumer<Bundle> receiver, Bundle.Part part, long bytes, long maxBytes) {
    boolean isFirst = open.isEmpty();
    Open bundle = open.get(ticket);
    if (bundle != null && (bundle.bytes + bytes > maxBytes || bundle.parts.size() == MAX_PARTS)) {
      bundle.send(ticket);
      bundle = null;
    }
    if (bundle == null) {
      bundle = new Open(receiver);
      open.put(ticket, bundle);
    }
    bundle.parts.add(part);
    bundle.bytes += bytes;
    if (isFirst) {
      try {
        loop.execute(this::flush);
      } catch (RejectedExecutionException stopped) {
        flush();
      }
    }
  }

  private synchronized void flush() {
    try {
      open.forEach((ticket, bundle) -> bundle.send(ticket));
    } finally {
      open.clear();
    }
  }
}
