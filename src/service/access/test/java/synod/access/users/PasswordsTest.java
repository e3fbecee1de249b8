package synod.access.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.crypto.bcrypt.BCrypt;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;

class PasswordsTest {
  /** The hash of "annpw", as stored by etcd 3.4. */
  private static final String BY_ETCD =
      "$2a$10$2FiNJO8RgbExHSq9ZWPBkewa.kcis9fLeT.ZIAy/LKC48HzicnKka";

  private static final Principal ANN = new Principal("ann", 1);

  /** A hash of "annpw" with the lowest bcrypt cost. */
  private static final String QUICK = BCrypt.hashpw("annpw", BCrypt.gensalt(4));

  /** Stands for a client that never leaves. */
  private static final Consumer<Runnable> WAITS = abandon -> {};

  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private final Passwords passwords = new Passwords(loop);

  @AfterEach
  void stop() {
    loop.shutdownNow();
  }

  private <T> T onLoop(Supplier<T> task) {
    return get(CompletableFuture.supplyAsync(task, loop));
  }

  private Optional<Boolean> matches(String password, String hash) {
    return get(
        onLoop(() -> passwords.matches(password, ANN, hash, "client", WAITS))
            .toCompletableFuture());
  }

  /** Starts several password checks concurrently. */
  private List<CompletableFuture<Optional<Boolean>>> together(
      int count, IntFunction<CompletionStage<Optional<Boolean>>> check) {
    return onLoop(
        () ->
            IntStream.range(0, count)
                .mapToObj(check)
                .map(CompletionStage::toCompletableFuture)
                .toList());
  }

  private static <T> T get(CompletableFuture<T> result) {
    return result.orTimeout(20, TimeUnit.SECONDS).join();
  }

  @Test
  void aStoredHashOfTheEmptyPasswordMatchesNothing() {
    String stored = BCrypt.hashpw("", BCrypt.gensalt(4));
    for (String password : List.of("", "\0", "\0".repeat(Passwords.MAX_BYTES) + "x")) {
      assertThat(BCrypt.checkpw(password, stored)).isTrue();
      assertThat(matches(password, stored)).hasValue(false);
    }
  }

  @Test
  void onlyExistingUsersStayInTheCache() {
    assertThat(matches("annpw", QUICK)).hasValue(true);

    // Without a stored hash, only the cache can confirm a password.
    loop.execute(() -> passwords.limitCacheTo(Set.of("ann")));
    assertThat(matches("annpw", "")).hasValue(true);
    loop.execute(() -> passwords.limitCacheTo(Set.of()));
    assertThat(matches("annpw", "")).hasValue(false);
  }

  @Test
  void hashesFromEtcdAreAccepted() {
    assertThat(AccessControl.isPasswordHash(BY_ETCD)).isTrue();
    assertThat(matches("annpw", BY_ETCD)).hasValue(true);
    assertThat(matches("other", BY_ETCD)).hasValue(false);
    assertThat(matches("annpw", BY_ETCD)).hasValue(true);
  }

  @Test
  void aPasswordMatchesOnlyItsOwnHash() {
    String hash =
        get(onLoop(() -> passwords.hash("secret", "client", WAITS)).toCompletableFuture())
            .orElseThrow();
    assertThat(AccessControl.isPasswordHash(hash)).isTrue();
    assertThat(matches("secret", hash)).hasValue(true);
    assertThat(matches("", "")).as("a user without a password").hasValue(false);
  }

  @Test
  void abandonedChecksLeaveTheQueueAtOnceButARunningOneFinishes() {
    assertThat(matches("annpw", QUICK)).hasValue(true);
    List<Runnable> abandon = new ArrayList<>();
    List<CompletableFuture<Optional<Boolean>>> checks = new ArrayList<>();

    long ended =
        onLoop(
            () -> {
              for (String password : List.of("guess", "annpw", "other")) {
                checks.add(
                    passwords
                        .matches(password, ANN, QUICK, "bad", abandon::add)
                        .toCompletableFuture());
              }
              abandon.forEach(Runnable::run);
              return checks.stream().filter(CompletableFuture::isDone).count();
            });

    assertThat(ended).isEqualTo(2);
    assertThat(checks)
        .map(PasswordsTest::get)
        .containsExactly(Optional.of(false), Optional.empty(), Optional.empty());
    assertThat(matches("annpw", QUICK)).hasValue(true);
  }

  @Test
  void guessesFromManyAddressesAreCheckedOneAfterTheOther() {
    assertThat(matches("annpw", QUICK)).hasValue(true);
    List<CompletableFuture<Optional<Boolean>>> guesses =
        together(
            20,
            i -> passwords.matches(i == 19 ? "annpw" : "guess" + i, ANN, QUICK, "bad" + i, WAITS));
    assertThat(get(guesses.get(19))).hasValue(true);
    assertThat(guesses.subList(0, 18)).allMatch(CompletableFuture::isDone);
  }

  /** Many simultaneous logins occur when a node restarts and all clients on a host log in again. */
  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void clientsThatConnectTogetherAllGetIn(int users) {
    assertThat(
            together(
                1_000,
                i ->
                    passwords.matches(
                        "annpw", new Principal("user" + i % users, 1), QUICK, "host", WAITS)))
        .allSatisfy(login -> assertThat(get(login)).hasValue(true));
  }

  @ParameterizedTest
  @CsvSource({"ann, bad", "root, client"})
  void aLoginOvertakesTheGuessesOfAnotherAddressOrForAnotherUser(String user, String address) {
    List<CompletableFuture<Optional<Boolean>>> guesses =
        together(
            200,
            i -> passwords.matches("guess" + i, new Principal(user, 1), BY_ETCD, address, WAITS));
    assertThat(matches("annpw", BY_ETCD)).hasValue(true);
    assertThat(guesses.get(199)).isNotDone();
  }

  @Test
  void hashesWithAnExcessiveCostAreRejected() {
    assertThat(AccessControl.isPasswordHash(BY_ETCD.replace("$10$", "$31$"))).isFalse();
    assertThat(AccessControl.isPasswordHash("secret")).isFalse();
  }

  @Test
  void onlyTheFirst72BytesOfAPasswordCount() {
    String longest = "p".repeat(Passwords.MAX_BYTES);
    String hash = BCrypt.hashpw(longest, BCrypt.gensalt(4));

    assertThat(matches(longest.substring(1), hash)).hasValue(false);
    assertThat(matches(longest + "more", hash)).hasValue(true);
  }
}
