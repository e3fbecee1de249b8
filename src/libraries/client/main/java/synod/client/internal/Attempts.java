package synod.client.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import synod.client.config.ClientSettings.Node;
import synod.model.request.ClientCodec;
import synod.model.request.Request;

/**
 * Sends calls to nodes, and tracks each attempt until its reply arrives. Confined to the client's
 * thread. Times are in nanoseconds.
 */
final class Attempts {
  private final Duration timeout;
  private final AtomicLong lastId;
  private final Outbox outbox;
  private final ClientCore.Shell shell;
  private final Map<Long, Call.Attempt> unanswered = new HashMap<>();

  /**
   * @param timeout the timeout of a call's first attempt
   */
  Attempts(Duration timeout, AtomicLong lastId, Outbox outbox, ClientCore.Shell shell) {
    this.timeout = timeout;
    this.lastId = lastId;
    this.outbox = outbox;
    this.shell = shell;
  }

  /** Sends calls to a node in one batch. */
  void send(List<Call> next, Node node, long now) {
    Batch batch = outbox.begin();
    List<Request> requests = new ArrayList<>(next.size());
    long longest = 0;
    for (Call call : next) {
      long limit = attemptLimit(call).toNanos();
      // A renewal cannot afford a longer wait before it also tries the next node.
      Call.Attempt attempt =
          start(call, node, batch, now, call.isRenewal() ? timeout.toNanos() : limit);
      call.sent(attempt);
      // Limit the server-side timeout, so that the node stops working on this attempt soon after
      // the client retries the call on another node.
      long useful = Math.min(2 * limit, call.remainingNanos(now));
      longest = Math.max(longest, useful);
      requests.add(call.request(attempt.id(), Math.max(1, TimeUnit.NANOSECONDS.toMillis(useful))));
    }
    shell.send(node, batch, ClientCodec.encodeRequests(requests), Duration.ofNanos(longest));
  }

  /**
   * Returns the timeout of the next attempt. The timeout grows if nodes are alive but slow, because
   * early retries would only add to their load.
   */
  private Duration attemptLimit(Call call) {
    return timeout.multipliedBy(1L << Math.min(call.slowAttempts(), NodeRotation.DOUBLINGS));
  }

  /** Sends a long poll in a separate batch that does not count toward the in-flight limit. */
  void poll(Call call, Node node, long now, Duration wait) {
    Batch batch = outbox.begin();
    Call.Attempt attempt = start(call, node, batch, now, Long.MAX_VALUE);
    outbox.end(batch);
    Request request = call.request(attempt.id(), wait.toMillis());
    shell.send(
        node, batch, ClientCodec.encodeRequests(List.of(request)), wait.plus(ClientCore.GRACE));
  }

  private Call.Attempt start(Call call, Node node, Batch batch, long now, long limit) {
    Call.Attempt attempt =
        new Call.Attempt(lastId.incrementAndGet(), call, node, batch, now, limit);
    batch.add(attempt);
    unanswered.put(attempt.id(), attempt);
    return attempt;
  }

  /** Returns an attempt; null if it was already answered or abandoned. */
  Call.@Nullable Attempt get(long id) {
    return unanswered.get(id);
  }

  /** Stops tracking an attempt. Returns null if it was already answered or abandoned. */
  Call.@Nullable Attempt remove(long id) {
    return unanswered.remove(id);
  }

  /** Stops waiting for replies to a call that has ended. */
  void abandon(Call call) {
    for (Call.Attempt attempt : call.unresolved()) {
      unanswered.remove(attempt.id());
      outbox.end(attempt.batch());
    }
  }
}
