package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.model.KeyValue;
import synod.platform.concurrent.Causes;

/**
 * Executes the read-modify-write updates of a client. The updates of one key that arrive during a
 * round are applied together in the next round, with one read and one compare-and-set. If they
 * competed instead, the number of requests would grow quadratically. Thread-safe.
 */
final class KeyUpdates {
  /** Includes the client, because decorators of one client may map a key to different keys. */
  private record Target(SynodClient client, String key) {}

  private record Update(
      SynodClient client,
      Function<Optional<byte[]>, byte[]> change,
      CompletableFuture<Void> applied) {}

  /** The updates for the next round. A key is present while one of its rounds is in flight. */
  private final Map<Target, List<Update>> waiting = new HashMap<>();

  /**
   * Replaces a key's value.
   *
   * @param change computes the new value. It is called again after a conflict, and the value of its
   *     last call is applied. If it throws, only this update fails
   * @return completes when the update has been applied. Cancelling it prevents further attempts
   */
  CompletableFuture<Void> update(
      SynodClient client, String key, Function<Optional<byte[]>, byte[]> change) {
    Target target = new Target(client, key);
    Update update = new Update(client, change, new CompletableFuture<>());
    boolean isIdle;
    synchronized (this) {
      isIdle = !waiting.containsKey(target);
      waiting.computeIfAbsent(target, first -> new ArrayList<>()).add(update);
    }
    if (isIdle) {
      nextRound(target, List.of());
    }
    return update.applied();
  }

  private void nextRound(Target target, List<Update> conflicted) {
    List<Update> round = new ArrayList<>(conflicted);
    synchronized (this) {
      round.addAll(waiting.getOrDefault(target, List.of()));
      round.removeIf(update -> update.applied().isDone());
      if (round.isEmpty()) {
        waiting.remove(target);
        return;
      }
      waiting.put(target, new ArrayList<>());
    }
    // Equal namespaces share their rounds, and some of them may have been closed.
    SynodClient client =
        round.stream()
            .map(Update::client)
            .filter(each -> !each.isClosed())
            .findFirst()
            .orElse(round.get(0).client());
    Map<Update, Throwable> rejected = new HashMap<>();
    // Composing also catches a decorator's exception, which would otherwise block the key forever.
    CompletableFuture.completedFuture(target.key().getBytes(UTF_8))
        .thenCompose(client::get)
        .thenCompose(read -> write(new Target(client, target.key()), read, round, rejected))
        .whenComplete(
            (isApplied, failure) -> {
              if (failure == null && !isApplied) {
                nextRound(target, round);
                return;
              }
              // The callbacks of an update may block, or wait for another update of this key.
              nextRound(target, List.of());
              for (Update update : round) {
                Throwable problem = rejected.getOrDefault(update, failure);
                Internals.scheduler(target.client())
                    .completions()
                    .execute(() -> finish(update, problem));
              }
            });
  }

  /** Returns false after a conflict. Adds the updates whose function threw to {@code rejected}. */
  private static CompletionStage<Boolean> write(
      Target target, GetResult read, List<Update> round, Map<Update, Throwable> rejected) {
    Optional<byte[]> value = read.entry().map(KeyValue::value);
    for (Update update : round) {
      try {
        value = Optional.of(update.change().apply(value));
      } catch (RuntimeException e) {
        rejected.put(update, e);
      }
    }
    if (rejected.size() == round.size()) {
      return CompletableFuture.completedStage(true);
    }
    return target
        .client()
        .compareAndSet(target.key().getBytes(UTF_8), read.modRevision(), value.orElseThrow())
        .thenApply(WriteResult::isApplied);
  }

  private static void finish(Update update, @Nullable Throwable failure) {
    if (failure == null) {
      update.applied().complete(null);
    } else {
      update.applied().completeExceptionally(Causes.unwrap(failure));
    }
  }
}
