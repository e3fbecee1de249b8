package synod.client;

import static java.util.function.Function.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A request that is an input of a stage is withdrawn when nobody wants it, and only then. */
@Timeout(30)
class CombinedStagesTest {
  private final Request lock = new Request();
  private final Request second = new Request();
  private final CompletableFuture<String> response = new CompletableFuture<>();
  private final Pending<String> read = Pending.of(response);

  private static final class Request {
    final CompletableFuture<String> grant = new CompletableFuture<>();
    final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    final Pending<String> result = Pending.owning(grant, () -> abandoned.complete(true));

    void assertWithdrawn() {
      assertThat(abandoned.join()).isTrue();
      assertThat(result).isCancelled();
    }

    void assertGranted() {
      grant.complete("lock");
      assertThat(result).isCompletedWithValue("lock");
      assertThat(abandoned).isNotDone();
    }
  }

  static Stream<Method> races() {
    return methods(".*Either.*");
  }

  static Stream<Method> pairs() {
    return methods(".*(Both|Combine).*");
  }

  static Stream<Method> compositions() {
    return methods(".*Compose.*");
  }

  private static Stream<Method> methods(String names) {
    return Arrays.stream(CompletionStage.class.getMethods())
        .filter(method -> method.getName().matches(names));
  }

  /** Calls a method with another stage, which its function also returns. */
  private static CompletableFuture<?> call(Method method, Pending<?> on, CompletionStage<?> other)
      throws ReflectiveOperationException {
    Map<Class<?>, Object> arguments =
        Map.of(
            CompletionStage.class, other,
            Function.class, (Function<?, ?>) _ -> other,
            BiFunction.class, (BiFunction<?, ?, ?>) (_, _) -> other,
            Consumer.class, (Consumer<?>) _ -> {},
            BiConsumer.class, (BiConsumer<?, ?>) (_, _) -> {},
            Runnable.class, (Runnable) () -> {},
            Executor.class, (Executor) Runnable::run);
    return (CompletableFuture<?>)
        method.invoke(on, Arrays.stream(method.getParameterTypes()).map(arguments::get).toArray());
  }

  @ParameterizedTest
  @MethodSource("races")
  void aRequestThatLosesIsWithdrawnOnEitherSide(Method method) throws Exception {
    CompletableFuture<?> left = call(method, lock.result, response);
    CompletableFuture<?> right = call(method, read, second.result);

    response.complete("first");

    CompletableFuture.allOf(left, right).join();
    lock.assertWithdrawn();
    second.assertWithdrawn();
  }

  @ParameterizedTest
  @MethodSource({"races", "pairs"})
  void givingUpAStageWithdrawsBothOfItsInputs(Method method) throws Exception {
    call(method, lock.result, second.result).thenRun(() -> {}).cancel(false);

    lock.assertWithdrawn();
    second.assertWithdrawn();
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void aRequestWhosePartnerFailsIsWithdrawnOnEitherSide(Method method) throws Exception {
    CompletableFuture<?> left = call(method, lock.result, response);
    CompletableFuture<?> right = call(method, read, second.result);
    RuntimeException failure = new IllegalStateException();

    response.completeExceptionally(failure);

    assertThatThrownBy(left::join).cause().isSameAs(failure);
    assertThatThrownBy(right::join).cause().isSameAs(failure);
    lock.assertWithdrawn();
    second.assertWithdrawn();
  }

  @ParameterizedTest
  @MethodSource("compositions")
  void givingUpAStageWithdrawsTheRequestThatItsFunctionHasReturned(Method method) throws Exception {
    CompletableFuture<?> stage = call(method, read, lock.result);
    int dependents = lock.result.getNumberOfDependents();
    if (method.getName().startsWith("exceptionally")) {
      response.completeExceptionally(new IllegalStateException());
    } else {
      response.complete("value");
    }
    while (lock.result.getNumberOfDependents() == dependents) {
      Thread.yield(); // The function may run on another thread.
    }

    stage.thenRun(() -> {}).cancel(false);

    lock.assertWithdrawn();
  }

  @Test
  void aRequestThatIsMadeAfterItsChainWasGivenUpIsWithdrawn() {
    read.thenCompose(_ -> lock.result).thenApply(String::length).cancel(false);

    response.complete("value");

    lock.assertWithdrawn();
  }

  @Test
  void aStageThatIsWantedAgainKeepsItsRequest() {
    CompletableFuture<String> shared = read.thenCompose(_ -> lock.result);
    shared.thenApply(String::length).cancel(false);
    CompletableFuture<Integer> later = shared.thenApply(String::length);

    response.complete("value");

    lock.assertGranted();
    assertThat(later).isCompletedWithValue(4);
  }

  @Test
  void onlyOneOfTwoSimultaneousGrantsIsDelivered() {
    CompletableFuture<String> either = lock.result.applyToEither(second.result, identity());
    second.result.thenRun(() -> lock.grant.complete("too late"));

    second.assertGranted();

    assertThat(either).isCompletedWithValue("lock");
    lock.assertWithdrawn();
  }

  @Test
  void aRequestLosesAgainstAStageThatIsAlreadyComplete() {
    assertThat(lock.result.applyToEither(CompletableFuture.completedStage("first"), identity()))
        .isCompletedWithValue("first");
    lock.assertWithdrawn();
  }

  @Test
  void aTimeoutDoesNotKeepARequestThatHasLost() {
    lock.result.orTimeout(1, TimeUnit.DAYS).thenApply(String::strip).acceptEither(read, _ -> {});

    response.complete("first");

    lock.assertWithdrawn();
  }

  @Test
  void aRequestThatLosesStaysForAnotherStage() {
    CompletableFuture<Integer> other = lock.result.thenApply(String::length);
    lock.result.runAfterEither(read, () -> {});

    response.complete("first");

    lock.assertGranted();
    assertThat(other).isCompletedWithValue(4);
  }

  @Test
  void aRequestThatLosesStaysForAThreadThatHasWaited() {
    assertThatThrownBy(() -> lock.result.get(0, TimeUnit.SECONDS))
        .isInstanceOf(TimeoutException.class);
    lock.result.runAfterEither(read, () -> {});

    response.complete("first");

    lock.assertGranted();
  }

  @Test
  void aCopyKeepsItsRequest() {
    lock.result.copy().runAfterEither(read, () -> {});
    CompletableFuture<String> composed = read.thenCompose(_ -> second.result.copy());

    response.complete("first");
    composed.cancel(false);

    lock.assertGranted();
    second.assertGranted();
  }

  @Test
  void aGrantThatWasDeliveredIsNotReleasedByALaterRace() {
    second.assertGranted();

    Pending.completed("first").runAfterEither(second.result, () -> {});

    second.assertGranted();
  }

  @Test
  void aLongAsynchronousLoopIsGivenUpWithoutRecursion() {
    CompletableFuture<String> stage = lock.result;
    for (int i = 0; i < 20_000; i++) {
      CompletableFuture<String> inner = stage;
      stage = Pending.completed("").thenCompose(_ -> inner);
    }

    stage.cancel(false);

    lock.assertWithdrawn();
  }
}
