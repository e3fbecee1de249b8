package synod.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.springframework.security.crypto.bcrypt.BCrypt;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;

/**
 * Hashes and checks passwords with bcrypt, on one worker thread. Confined to the event loop.
 *
 * <p>The last correct password of each user is cached as a keyed hash, so that many clients can log
 * in at once. Invariant: a password is compared with the cache only when no other check for that
 * user is running, and every cache miss is followed by a bcrypt check. The cache therefore cannot
 * speed up password guessing, and no outcome but the result of the check depends on the password.
 *
 * <p>Checks are scheduled round-robin across client addresses, and across the users of each
 * address. After a wrong password, the worker sleeps for as long as the check took, so that
 * password guessing uses at most half a CPU core. The queue needs no limit of its own, because a
 * request counts against the memory for requests until its check has ended or was skipped.
 */
public final class Passwords {
  /** Maximum password length in bytes. bcrypt ignores any further bytes. */
  public static final int MAX_BYTES = 72;

  /** The bcrypt cost, the same as etcd's default. */
  private static final int COST = 10;

  /** Dummy hash for unknown users, so that response time does not reveal which users exist. */
  private static final String DUMMY_HASH = "$2a$10$" + ".".repeat(53);

  private final Executor loop;
  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          task -> {
            Thread worker = new Thread(task, "passwords");
            worker.setDaemon(true);
            return worker;
          });

  private final Map<List<String>, Turns> byClientAndUser = new HashMap<>();
  private final Map<String, Turns> byClient = new HashMap<>();
  private final Map<String, Turns> byUser = new HashMap<>();

  private final SecretKeySpec quickKey;

  /** The last correct password, by user name. */
  private final Map<String, Correct> correct = new HashMap<>();

  private record Correct(Principal user, byte[] quickHash) {}

  /** A queue of tasks that run one at a time. */
  private static final class Turns {
    private CompletionStage<?> last = CompletableFuture.completedFuture(null);
    private int size;
  }

  /**
   * @param loop must queue tasks instead of running them immediately, or a long queue of checks
   *     would overflow the stack
   */
  public Passwords(Executor loop) {
    this.loop = loop;
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    quickKey = new SecretKeySpec(key, "HmacSHA256");
  }

  /**
   * @param client the client's IP address
   * @return empty if the task was abandoned before its turn
   */
  public CompletionStage<Optional<String>> hash(
      String password, String client, BooleanSupplier isAbandoned) {
    return enqueue(
        client,
        "",
        isAbandoned,
        () -> compute(() -> BCrypt.hashpw(password, BCrypt.gensalt(COST))));
  }

  /**
   * Checks a user's password.
   *
   * @param hash the stored hash; empty if no password can match
   * @param isAbandoned whether the client has stopped waiting
   * @return empty if the check was abandoned before its turn
   */
  public CompletionStage<Optional<Boolean>> matches(
      String password, Principal user, String hash, String client, BooleanSupplier isAbandoned) {
    byte[] all = password.getBytes(UTF_8);
    // Names and passwords may be megabytes long, and must not be kept while the check waits.
    byte[] bytes = Arrays.copyOf(all, Math.min(all.length, MAX_BYTES));
    Principal claimed =
        user.user().length() > AccessControl.MAX_NAME_LENGTH ? Principal.NOBODY : user;
    return enqueue(client, claimed.user(), isAbandoned, () -> check(bytes, claimed, hash));
  }

  private CompletionStage<Boolean> check(byte[] password, Principal user, String hash) {
    byte[] quickHash = quickHash(password);
    Correct last = correct.get(user.user());
    if (last != null
        && last.user().equals(user)
        && MessageDigest.isEqual(last.quickHash(), quickHash)) {
      return CompletableFuture.completedFuture(true);
    }
    return compute(
            () -> BCrypt.checkpw(password, hash.isEmpty() ? DUMMY_HASH : hash) && !hash.isEmpty())
        .thenApply(
            matches -> {
              if (matches) {
                correct.put(user.user(), new Correct(user, quickHash));
              }
              return matches;
            });
  }

  /**
   * Queues a task, which runs in round-robin order by client and user. The result is empty if the
   * task was abandoned.
   */
  private <T> CompletionStage<Optional<T>> enqueue(
      String client, String user, BooleanSupplier isAbandoned, Supplier<CompletionStage<T>> task) {
    Supplier<CompletionStage<Optional<T>>> unlessAbandoned =
        () ->
            isAbandoned.getAsBoolean()
                ? CompletableFuture.completedFuture(Optional.empty())
                : task.get().thenApply(Optional::of);
    return inTurn(
        byClientAndUser,
        List.of(client, user),
        () -> inTurn(byClient, client, () -> inTurn(byUser, user, unlessAbandoned)));
  }

  /** Starts a task when the earlier tasks with the same key have completed. */
  private <K, T> CompletionStage<T> inTurn(
      Map<K, Turns> queues, K key, Supplier<CompletionStage<T>> task) {
    Turns turns = queues.computeIfAbsent(key, first -> new Turns());
    turns.size++;
    CompletionStage<T> done = turns.last.thenComposeAsync(before -> task.get(), loop);
    turns.last = done.handle((result, failure) -> --turns.size == 0 && queues.remove(key, turns));
    return done;
  }

  private <T> CompletionStage<T> compute(Supplier<T> work) {
    return CompletableFuture.supplyAsync(
            () -> {
              long start = System.nanoTime();
              T result = work.get();
              if (Boolean.FALSE.equals(result)) {
                LockSupport.parkNanos(System.nanoTime() - start);
              }
              return result;
            },
            thread)
        .whenCompleteAsync((result, failure) -> {}, loop);
  }

  private byte[] quickHash(byte[] password) {
    try {
      Mac mac = Mac.getInstance(quickKey.getAlgorithm());
      mac.init(quickKey);
      return mac.doFinal(password);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has HmacSHA256", e);
    }
  }
}
