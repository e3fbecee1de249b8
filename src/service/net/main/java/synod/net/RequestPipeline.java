package synod.net;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.access.memory.ParserQueue;
import synod.access.memory.RequestMemory;

/**
 * Takes the messages of one exchange from their bytes to their execution, one at a time and for
 * every API. Each message is parsed, checked and given memory, and is then either executed or
 * refused. Confined to the event loop.
 *
 * <p>Invariant: only a message's bytes stay in memory while it waits. It is therefore parsed and
 * checked again after a wait, which also notices a permission that was revoked meanwhile.
 *
 * @param <T> the type of a parsed message
 */
public abstract class RequestPipeline<T> {
  private final Exchange exchange;
  private final RequestScope scope;
  private final ParserQueue parsers;
  private final Supplier<RuntimeException> overloaded;

  private boolean isLarge;

  /**
   * @param overloaded supplies the API's error for a message that gets no memory
   */
  protected RequestPipeline(
      Exchange exchange, ParserQueue parsers, Supplier<RuntimeException> overloaded) {
    this.overloaded = overloaded;
    this.exchange = exchange;
    this.parsers = parsers;
    scope = exchange.scope();
  }

  /** Returns a task that parses the message on any thread. The scope must hold its bytes. */
  protected abstract Supplier<T> parser();

  /** Checks the caller's permissions, and returns the memory that executing the message takes. */
  protected abstract long check(T message);

  /** Starts the message. It keeps its memory until {@link #executed}, or for the whole scope. */
  protected abstract void execute(T message);

  /** Receives the reason why a message was not executed, or any exception of the other methods. */
  protected abstract void refuse(Throwable reason);

  /** Throws before any work is spent on a message of this length, if it would wait for too long. */
  protected final void requireTimely(int length) {
    // An executing message takes about twice its length.
    if (length > RequestMemory.SHORT_BYTES
        && scope.refusesWait(scope.account().executionDelayNanos(2L * length))) {
      throw overloaded.get();
    }
  }

  /**
   * Takes the next message.
   *
   * @param size the most bytes that parsing has to read, after any decompression
   */
  protected final void accept(int size) {
    isLarge = size > RequestMemory.LARGE_BYTES;
    begin();
  }

  private void begin() {
    if (isLarge) {
      scope.work(this::parseElsewhere, this::parsed);
      return;
    }
    try {
      admit(parser().get());
    } catch (RuntimeException e) {
      refuse(e);
    }
  }

  private CompletionStage<T> parseElsewhere() {
    CompletableFuture<T> parsed = new CompletableFuture<>();
    parsers.<T>add(
        exchange.client(),
        () -> {
          if (scope.isClosed()) {
            throw new CancellationException();
          }
          return parser();
        },
        (message, failure) -> {
          if (failure == null) {
            parsed.complete(message);
          } else {
            parsed.completeExceptionally(failure);
          }
        });
    return parsed;
  }

  private void parsed(T message, @Nullable Throwable failure) {
    try {
      if (scope.isClosed()) {
        abort();
      } else if (failure != null) {
        refuse(failure);
      } else {
        admit(message);
      }
    } catch (RuntimeException e) {
      refuse(e);
    }
  }

  private void admit(T message) {
    switch (scope.beginExecution(check(message), this::begin, this::abort)) {
      case NOW -> execute(message);
      case REFUSED -> abort();
      case LATER -> {} // The parsed message is dropped.
    }
  }

  private void abort() {
    refuse(overloaded.get());
  }

  /** Releases the memory of an executed message, so that the next message can be taken. */
  protected final void executed() {
    scope.account().endExecution();
  }
}
