package synod.access.users;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static synod.model.internal.AccessControl.DUMMY_HASH;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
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
 * request counts against the memory for requests while it waits, and leaves the queue with its
 * client.
 */
public final class Passwords {
  /** Maximum password length in bytes. bcrypt ignores any further bytes. */
  public static final int MAX_BYTES = 72;

  /** The bcrypt cost, the same as etcd's default. */
  private static final int COST = 10;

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

  /** The tasks in each queue, of which only the first may proceed. No queue is empty. */
  private final Map<Lane, Set<Task<?>>> queues = new HashMap<>();

  /** The tasks that have reached the front of a queue, and have not proceeded yet. */
  private final Queue<Task<?>> due = new ArrayDeque<>();

  private boolean isAdvancing;

  private final SecretKeySpec quickKey;

  /** The last correct password, by user name. */
  private final Map<String, Correct> correct = new HashMap<>();

  private record Correct(Principal user, byte[] quickHash) {}

  /** Identifies the queue of a client address, of a user, or of both. */
  private record Lane(@Nullable String client, @Nullable String user) {}

  /** A task joins its queues one after the other, and runs when it is first in all of them. */
  private final class Task<T> {
    final CompletableFuture<Optional<T>> result = new CompletableFuture<>();
    private final List<Lane> lanes;
    private final Supplier<CompletionStage<T>> work;
    private int joined;
    private boolean isRunning;

    Task(String client, String user, Supplier<CompletionStage<T>> work) {
      lanes = List.of(new Lane(client, user), new Lane(client, null), new Lane(null, user));
      this.work = work;
    }

    void proceed() {
      while (!result.isDone() && joined < lanes.size()) {
        Set<Task<?>> queue =
            queues.computeIfAbsent(lanes.get(joined++), first -> new LinkedHashSet<>());
        queue.add(this);
        if (queue.size() > 1) {
          return;
        }
      }
      if (!result.isDone()) {
        isRunning = true;
        work.get().whenComplete(this::end);
      }
    }

    /** A running check must finish, or its user's next guess could overtake it. */
    void abandon() {
      if (!isRunning) {
        end(null, null);
      }
    }

    private void end(@Nullable T value, @Nullable Throwable failure) {
      while (joined > 0) {
        leave(lanes.get(--joined));
      }
      if (failure == null) {
        result.complete(Optional.ofNullable(value));
      } else {
        result.completeExceptionally(failure);
      }
      advance();
    }

    private void leave(Lane lane) {
      Set<Task<?>> queue = requireNonNull(queues.get(lane));
      boolean wasFirst = queue.iterator().next() == this;
      queue.remove(this);
      if (queue.isEmpty()) {
        queues.remove(lane);
      } else if (wasFirst) {
        due.add(queue.iterator().next());
      }
    }
  }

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
      String password, String client, Consumer<Runnable> onAbandon) {
    return enqueue(
        client, "", onAbandon, () -> compute(() -> BCrypt.hashpw(password, BCrypt.gensalt(COST))));
  }

  /**
   * Checks a user's password. The empty password never matches, although a restored backup may
   * contain its hash.
   *
   * @param hash the stored hash; empty if no password can match
   * @param onAbandon registers a task to run when the client stops waiting
   * @return empty if the check was abandoned before its turn
   */
  public CompletionStage<Optional<Boolean>> matches(
      String password, Principal user, String hash, String client, Consumer<Runnable> onAbandon) {
    byte[] all = password.getBytes(UTF_8);
    // Names and passwords may be megabytes long, and must not be kept while the check waits.
    byte[] bytes = Arrays.copyOf(all, Math.min(all.length, MAX_BYTES));
    Principal claimed =
        user.user().length() > AccessControl.MAX_NAME_LENGTH ? Principal.NOBODY : user;
    String expected = isEmpty(password) ? "" : hash;
    return enqueue(client, claimed.user(), onAbandon, () -> check(bytes, claimed, expected));
  }

  /** Whether a password is empty to bcrypt, which gives any run of NUL bytes the same hash. */
  public static boolean isEmpty(String password) {
    return password.chars().limit(MAX_BYTES).allMatch(each -> each == 0);
  }

  /**
   * Forgets the passwords of deleted users, once the cache has more entries than there are users.
   */
  void limitCacheTo(Set<String> users) {
    if (correct.size() > users.size()) {
      correct.keySet().retainAll(users);
    }
  }

  private CompletionStage<Boolean> check(byte[] password, Principal user, String hash) {
    byte[] quickHash = quickHash(password);
    Correct last = correct.get(user.user());
    if (last != null
        && last.user().equals(user)
        && MessageDigest.isEqual(last.quickHash(), quickHash)) {
      return CompletableFuture.completedFuture(true);
    }
    // An unknown user costs a check too, so that response time does not reveal which users exist.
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
      String client, String user, Consumer<Runnable> onAbandon, Supplier<CompletionStage<T>> work) {
    Task<T> task = new Task<>(client, user, work);
    onAbandon.accept(task::abandon);
    due.add(task);
    advance();
    return task.result;
  }

  /** Cached passwords are checked at once, so a loop avoids a recursion as deep as the queue. */
  private void advance() {
    if (isAdvancing) {
      return;
    }
    isAdvancing = true;
    try {
      for (Task<?> next = due.poll(); next != null; next = due.poll()) {
        next.proceed();
      }
    } finally {
      isAdvancing = false;
    }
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
