package synod.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.exception.CompactedException;
import synod.client.exception.RefusedException;
import synod.model.KeyChange;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Outcome.Reason;

/**
 * A watch of all keys with a prefix: its listener gets every change once, in the order of
 * revisions, whichever nodes fail meanwhile. It ends only when it is closed, when its next changes
 * were compacted, or when the store refuses it. Any thread may call.
 */
public final class Watch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Watch.class);
  private static final Duration PAUSE = Duration.ofMillis(200);

  /**
   * Gets the changes. Called on threads of its own, one call after the other, so it may wait for
   * results; the next changes are read when it returns.
   */
  @FunctionalInterface
  public interface Listener {
    /**
     * @param changes the next ones, all of a revision together. Empty when only other keys have
     *     changed, and once at the beginning of a watch that has no first revision
     * @param revision no change up to this revision is missing
     */
    void changed(List<KeyChange> changes, long revision);
  }

  private final SynodClient client;
  private final Executor callbacks;
  private final byte[] prefix;
  private final Listener listener;
  private final CompletableFuture<Void> ended = new Pending<>();

  /** The first revision that wasn't read yet. Changed by one call at a time. */
  private volatile long next;

  Watch(SynodClient client, byte[] prefix, Listener listener) {
    this.client = client;
    this.callbacks = client.scheduler().callbacks();
    this.prefix = prefix;
    this.listener = listener;
  }

  /**
   * @param from the first revision; 0 for what is written from now on
   */
  void begin(long from) {
    if (from > 0) {
      next = from;
      client.revisions().await(from, 0, prefix, ended, this::read);
      return;
    }
    client.execute(
        new Operation.LinearizableRead(new Query.ListChanges(prefix, Long.MAX_VALUE, 1)),
        null,
        outcome -> {
          if (outcome instanceof Outcome.Answered answered) {
            long revision = answered.answer().revision();
            next = revision + 1;
            tell(List.of(), next, revision);
          } else {
            retry(outcome, () -> begin(0));
          }
        });
  }

  private void read() {
    if (ended.isDone()) {
      return;
    }
    long from = next;
    client.execute(
        new Operation.StaleRead(new Query.ListChanges(prefix, from, KvLimits.MAX_LIST_LIMIT), from),
        null,
        outcome -> {
          if (!(outcome instanceof Outcome.Answered answered)) {
            retry(outcome, this::read);
            return;
          }
          Query.ChangesAnswer page = (Query.ChangesAnswer) answered.answer();
          if (from <= page.compacted()) {
            end(new CompactedException(from, page.compacted()));
          } else {
            tell(page.changes(), page.next(), page.revision());
          }
        });
  }

  /**
   * @param then the first revision that isn't among the changes
   * @param seen the node's revision
   */
  private void tell(List<KeyChange> changes, long then, long seen) {
    callbacks.execute(
        () -> {
          if (ended.isDone()) {
            return;
          }
          try {
            listener.changed(changes, then - 1);
          } catch (RuntimeException e) {
            LOG.error("A watch ends, because its listener failed", e);
            end(e);
            return;
          }
          next = then;
          client.revisions().await(then, seen, prefix, ended, this::read);
        });
  }

  /** Tries again later, unless that is of no use. */
  private void retry(Outcome outcome, Runnable again) {
    if (client.isClosed()) {
      ended.complete(null);
    } else if (outcome instanceof Outcome.Refused refused && refused.reason() == Reason.INVALID) {
      end(new RefusedException(refused.reason(), refused.detail()));
    } else {
      client.scheduler().later(PAUSE, again);
    }
  }

  private void end(RuntimeException why) {
    callbacks.execute(() -> ended.completeExceptionally(why));
  }

  /**
   * Completes when the watch has ended: normally after {@link #close} or when the client is closed,
   * else with the reason. That is a {@link CompactedException} if changes are missing, a {@link
   * RefusedException} if the store refuses the watch, or what the listener has thrown.
   */
  public CompletionStage<Void> ended() {
    return ended;
  }

  /** Ends the watch. A call of the listener that has begun goes on. */
  @Override
  public void close() {
    ended.complete(null);
  }
}
