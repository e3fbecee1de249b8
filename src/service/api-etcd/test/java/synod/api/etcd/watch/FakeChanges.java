package synod.api.etcd.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.api.etcd.rpc.EtcdError;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.store.KvStateMachine;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.backend.MemoryStore;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;
import synod.store.mvcc.MvccView;
import synod.testsupport.Allocation;

/** An in-memory replica that answers only when the test asks it to. */
final class FakeChanges implements ChangeSource {
  private final ReadViews views = new ReadViews();
  private final KvStateMachine machine =
      new KvStateMachine(new MemoryStore(), FeatureLevel.LATEST, views);
  private final SessionId session;
  private final Deque<Runnable> pending = new ArrayDeque<>();
  private final Map<CompletableFuture<Void>, Long> awaited = new HashMap<>();
  private final List<String> puts = new ArrayList<>();
  private long sequence;

  /** Whether reads fail, as they do while a learner restarts. */
  boolean isAway;

  /** Whether reads of changes are blocked, as they are when no memory is available. */
  boolean holdsReads;

  boolean isSurging;

  /** The reads that are blocked. */
  final List<CompletableFuture<Void>> held = new ArrayList<>();

  /** The keys of the latest read that was not blocked. */
  WeakReference<MvccView> lastRead;

  int reads;

  /** The largest amount of memory that any slice has needed. */
  long largestSlice;

  /** The largest number of bytes that completing one request has allocated. */
  long largestTask;

  /** The task that runs when the progress interval ends. */
  Runnable progressTimer;

  /** By default, the clock makes the watches yield after every other step. */
  LongSupplier clock = () -> this.now += WatchScheduler.SHARE_NANOS / 2;

  private long now;

  FakeChanges() {
    Command open = new Command.OpenSession(60_000);
    session =
        ((Result.SessionOpened) apply(new SessionCommand(0, null, 0, 0, open)).result()).session();
  }

  Result apply(Command command) {
    sequence++;
    return apply(new SessionCommand(sequence, session, sequence, sequence - 1, command)).result();
  }

  private synod.store.log.AppliedCommand apply(SessionCommand command) {
    byte[] batch = BatchCodec.encode(1, "n1", List.of(command));
    return machine
        .apply(machine.applied() + 1, List.of(EntryCodec.encode(1_000, List.of(batch))))
        .get(0);
  }

  void put(String key, String value) {
    puts.add(key);
    apply(
        new Command.Put(key.getBytes(UTF_8), value.getBytes(UTF_8), Command.Condition.NONE, false));
  }

  long revision() {
    return machine.revision();
  }

  /** The key that was changed at a revision, assuming that there were only puts. */
  byte[] keyAt(long revision) {
    return puts.get((int) revision - 2).getBytes(UTF_8);
  }

  /** Completes the next pending request; returns false if there is none. */
  boolean answerNext() {
    awaited.forEach(
        (future, revision) -> {
          if (revision <= machine.revision()) {
            pending.add(() -> future.complete(null));
          }
        });
    awaited.values().removeIf(revision -> revision <= machine.revision());
    Runnable next = pending.poll();
    if (next != null) {
      largestTask = Math.max(largestTask, Allocation.of(next));
    }
    return next != null;
  }

  /** Completes the latest pending request ahead of the others. */
  void answerLast() {
    pending.removeLast().run();
  }

  void answerAll() {
    while (answerNext()) {
      // Continue until nothing is pending.
    }
  }

  /**
   * Reading a slice and delivering it are separate requests, because in production they run on
   * separate threads.
   */
  @Override
  public <T> CompletionStage<Void> send(
      boolean isShort, Function<MvccView, Slices<T>> open, SliceSink<T> sink) {
    reads++;
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (holdsReads) {
      held.add(done);
      return done;
    }
    ReadView view = views.pin();
    lastRead = new WeakReference<>(view.keys());
    pending.add(() -> step(open.apply(view.keys()), sink, done, true));
    return done.whenComplete((nothing, failure) -> view.close());
  }

  private <T> void step(
      Slices<T> slices, SliceSink<T> sink, CompletableFuture<Void> done, boolean isFirst) {
    if (isAway && isFirst) {
      done.completeExceptionally(new IllegalStateException("the replica is not open"));
      return;
    }
    long bytes;
    do {
      bytes = slices.plan();
    } while (bytes == Slices.UNPLANNED);
    largestSlice = Math.max(largestSlice, bytes);
    boolean isLast = slices.isLast();
    T slice = slices.read();
    Runnable next =
        isLast
            ? () -> done.complete(null)
            : () -> pending.add(() -> step(slices, sink, done, false));
    pending.add(() -> sink.accept(slice, null, isLast).thenRun(next));
  }

  @Override
  public CompletionStage<Query.RevisionsAnswer> revisions() {
    return ask(new Query.Revisions()).thenApply(Query.RevisionsAnswer.class::cast);
  }

  private CompletionStage<Query.Answer> ask(Query query) {
    reads++;
    CompletableFuture<Query.Answer> answer = new CompletableFuture<>();
    pending.add(
        () -> {
          if (isAway) {
            answer.completeExceptionally(EtcdError.NO_LEADER);
          } else {
            answer.complete(machine.read(query));
          }
        });
    return answer;
  }

  @Override
  public CompletionStage<?> reached(long revision) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    awaited.put(reached, revision);
    return reached;
  }

  @Override
  public boolean isSurging() {
    return isSurging;
  }

  @Override
  public long nanoTime() {
    return clock.getAsLong();
  }

  @Override
  public void after(Duration delay, Runnable task) {
    if (delay.compareTo(Duration.ofMinutes(1)) < 0) {
      pending.add(task);
    } else {
      progressTimer = task;
    }
  }
}
