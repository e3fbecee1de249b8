package synod.node.actor;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.model.request.Request;
import synod.node.message.GatewayMessage;

/**
 * Requests that wait for a new cluster's format version, in the order of their arrival. Times are
 * in nanoseconds. Belongs to one thread.
 */
final class HeldRequests {
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);

  record Held(ActorRef<GatewayMessage.Replies> asker, Request request, long deadline) {
    /** The request with the rest of its timeout. */
    Request at(long now) {
      return request.within(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - now)));
    }
  }

  private final List<Held> held = new ArrayList<>();
  private long lookAt;

  void add(ActorRef<GatewayMessage.Replies> asker, Request request, long now) {
    if (held.isEmpty()) {
      lookAt = now + LOOK_INTERVAL.toNanos();
    }
    held.add(
        new Held(asker, request, now + TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis())));
  }

  int size() {
    return held.size();
  }

  /** When {@link #takeExpired} is due next; {@link Long#MAX_VALUE} if no request waits. */
  long wakeUpAt() {
    return held.isEmpty() ? Long.MAX_VALUE : lookAt;
  }

  List<Held> takeExpired(long now) {
    lookAt = now + LOOK_INTERVAL.toNanos();
    List<Held> expired = held.stream().filter(each -> each.deadline <= now).toList();
    held.removeIf(each -> each.deadline <= now);
    return expired;
  }

  List<Held> takeAll() {
    List<Held> all = List.copyOf(held);
    held.clear();
    return all;
  }
}
