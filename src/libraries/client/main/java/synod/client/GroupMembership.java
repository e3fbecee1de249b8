package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.client.exception.RefusedException;
import synod.client.thread.Cleanup;
import synod.client.thread.Scheduler;
import synod.client.thread.SerialListener;
import synod.model.KeyValue;
import synod.model.LossReason;
import synod.model.Reason;
import synod.model.internal.LeaseBudget;
import synod.model.recipe.RecipeKind;
import synod.platform.concurrent.Causes;

/**
 * Shows which processes of a group are alive, and optionally makes this process one of them.
 *
 * <pre>{@code
 * GroupMembership group =
 *     client.group("workers").payload("10.0.0.7").listener(this::assign).join("w7");
 * }</pre>
 *
 * <p>A member that cannot reach the store loses its membership as the holder of a {@link SynodLock}
 * loses its lock: its {@link GroupView#self} becomes empty a quarter of the TTL before the others
 * can see it disappear. It joins again when the store is available. Meanwhile, it keeps the last
 * list of members that it knew.
 *
 * <p>All processes see the changes in the same order, but not at the same moment. Work that is
 * assigned by the view may therefore overlap briefly after a change. Protect it with a lock if it
 * must not overlap. Thread-safe.
 */
public final class GroupMembership implements AutoCloseable {

  /** Configures a member or an observer. Not thread-safe. */
  public static final class Builder {
    private final SynodClient client;
    private final String name;
    private final String prefix;
    private String payload = "";
    private Duration ttl = SynodLock.DEFAULT_TTL;
    private Consumer<GroupView> listener = view -> {};

    Builder(SynodClient client, String name, String prefix) {
      this.client = client;
      this.name = name;
      this.prefix = prefix;
    }

    /**
     * Sets the text that this member publishes, such as its address. Every process of the group
     * keeps it in memory. Empty by default.
     */
    public Builder payload(String text) {
      payload = Objects.requireNonNull(text, "payload");
      return this;
    }

    /**
     * Sets how long this member stays in the group after it dies. The default is {@link
     * SynodLock#DEFAULT_TTL}, and {@link SynodClient} gives the minimum.
     */
    public Builder ttl(Duration duration) {
      ttl = LeaseBudget.requireValid(duration);
      return this;
    }

    /**
     * Adds a listener, which receives the first view and each different view after it. Calls are
     * sequential and run on callback threads, so the listener may block. An exception is logged.
     */
    public Builder listener(Consumer<GroupView> added) {
      Objects.requireNonNull(added, "listener");
      Consumer<GroupView> earlier = listener;
      listener =
          view -> {
            try {
              earlier.accept(view);
            } finally {
              added.accept(view);
            }
          };
      return this;
    }

    /**
     * Joins the group. Does not block, and does not need the store to be available.
     *
     * @param id identifies this member; 1 to 900 bytes in UTF-8. Of several members with one ID,
     *     views show only the latest, so a restarted process replaces its predecessor at once
     */
    public GroupMembership join(String id) {
      RecipeKind.check("the ID of a member of " + name, id);
      GroupMembership group = new GroupMembership(this, id);
      group.join(LockQueue.open(client, name, prefix, ttl, id + "/"));
      group.follow();
      return group;
    }

    /** Follows the group without joining it. Does not block. */
    public GroupMembership observe() {
      GroupMembership group = new GroupMembership(this, null);
      group.follow();
      return group;
    }
  }

  private final SynodClient client;
  private final Scheduler scheduler;
  private final RetryLogger joining;
  private final RetryLogger following;
  private final RetryLogger publishing;
  private final String name;
  private final String prefix;
  private final Duration ttl;

  /** This member's ID; null for an observer. */
  private final @Nullable String id;

  private final SerialListener<GroupView> listener;
  private final CompletableFuture<GroupView> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  @GuardedBy("this")
  private List<GroupMember> members = List.of();

  /** The payload that this member should have. */
  @GuardedBy("this")
  private String payload;

  @GuardedBy("this")
  private boolean isWritingPayload;

  /** The latest view that was passed to the listener; null until the members have been read. */
  @GuardedBy("this")
  private @Nullable GroupView published;

  @GuardedBy("this")
  private @Nullable PrefixCache cache;

  /** The latest request for a cache, which keeps trying until it is cancelled. */
  @GuardedBy("this")
  private @Nullable Pending<PrefixCache> loading;

  /** Why the store refuses to report the members; null while it does, and during an outage. */
  @GuardedBy("this")
  private @Nullable RefusedException refusal;

  @GuardedBy("this")
  private @Nullable LockRequest request;

  @GuardedBy("this")
  private @Nullable Ownership queueEntry;

  @GuardedBy("this")
  private boolean isClosed;

  private GroupMembership(Builder builder, @Nullable String id) {
    this.id = id;
    client = builder.client;
    scheduler = Internals.scheduler(client);
    name = builder.name;
    prefix = builder.prefix;
    payload = builder.payload;
    ttl = builder.ttl;
    listener = new SerialListener<>(builder.listener, scheduler.callbacks());
    ClientContext context = Internals.context(client);
    joining = new RetryLogger(context, "join the group " + name);
    following = new RetryLogger(context, "follow the group " + name);
    publishing = new RetryLogger(context, "publish the payload in the group " + name);
  }

  /**
   * Returns the current view, which has no members until they have been read. Sends no request.
   * {@link GroupView#self} is checked against the clock, so it is correct even just after a pause.
   *
   * @throws RefusedException if this object or its client has been closed, or while the store
   *     refuses to report the members, for example for lack of permission
   */
  public synchronized GroupView view() {
    // The listener's last calls may overlap with closing.
    if (!listener.isCurrentThread()) {
      if (isClosed || client.isClosed()) {
        throw new RefusedException(Reason.CLOSED, "the group " + name + " or its client is closed");
      } else if (refusal != null) {
        throw new RefusedException(
            refusal.reason(),
            "cannot follow the group " + name + ": " + refusal.getMessage(),
            refusal);
      }
    }
    return currentView();
  }

  private synchronized GroupView currentView() {
    long token = queueEntry != null && queueEntry.isHeld() ? queueEntry.token() : 0;
    return new GroupView(
        members,
        members.stream().filter(each -> each.token() == token && each.id().equals(id)).findAny());
  }

  /**
   * Completes with the first view that includes this member or a later member with its ID, or with
   * an observer's first view. Fails if the store rejects a request first, for example for lack of
   * permission; the request is then still retried. Is cancelled if this object or its client is
   * closed first.
   */
  public Pending<GroupView> ready() {
    return Pending.of(ready.whenCompleteAsync((view, failure) -> {}, scheduler.callbacks()));
  }

  /**
   * Changes this member's payload, and keeps its place and its token. Does not block. The payload
   * is written in the background, also after an outage, and then appears in the views. Of several
   * changes in quick succession, views may show only the last.
   *
   * @throws IllegalStateException if this is an observer
   */
  public synchronized void setPayload(String text) {
    if (id == null) {
      throw new IllegalStateException("an observer of " + name + " has no payload: join the group");
    }
    payload = Objects.requireNonNull(text, "payload");
    writePayload();
  }

  /** Compares with the view, so that an old write that arrives late is also corrected. */
  private synchronized void writePayload() {
    // Encoding replaces unpaired surrogates, so the text itself might never appear in a view.
    byte[] wanted = payload.getBytes(UTF_8);
    Ownership current = queueEntry;
    boolean differs =
        currentView()
            .self()
            .filter(self -> !Arrays.equals(self.payload().getBytes(UTF_8), wanted))
            .isPresent();
    if (current != null && differs && !isWritingPayload) {
      isWritingPayload = true;
      current
          .publish(wanted)
          .whenComplete(
              (exists, failure) -> {
                if (failure == null) {
                  publishing.succeeded();
                }
                retry(publishing, failure, this::payloadWritten);
              });
    }
  }

  private synchronized void payloadWritten() {
    isWritingPayload = false;
    writePayload();
  }

  private synchronized void join(LockQueue queue) {
    if (hasEnded()) {
      return;
    }
    request = LockRequest.start(queue, payload.getBytes(UTF_8), LockRequest.FOREVER, joining);
    request
        .granted()
        .thenCompose(granted -> stay(granted.orElseThrow()))
        .whenComplete((left, failure) -> retry(joining, failure, () -> join(queue)));
  }

  /** Completes when the membership has ended and the listener has been notified. */
  private synchronized CompletionStage<?> stay(Ownership granted) {
    granted.keepUntilReleased();
    if (!isClosed) {
      queueEntry = granted;
      publishChange();
    }
    return granted
        .ended()
        .thenComposeAsync(why -> publishChange(), scheduler.callbacks())
        .thenRun(granted::leave);
  }

  private synchronized void follow() {
    if (!hasEnded()) {
      loading = PrefixCache.of(client, prefix, (updated, changes) -> update(updated));
      loading
          .thenCompose(PrefixCache::ended)
          .whenCompleteAsync((end, failure) -> followAgain(failure), scheduler.callbacks());
    }
  }

  private synchronized void followAgain(@Nullable Throwable failure) {
    if (failure != null
        && !Retries.isTransient(client, failure)
        && Causes.unwrap(failure) instanceof RefusedException refused) {
      refusal = refused;
    }
    retry(following, failure, this::follow);
  }

  private synchronized void update(PrefixCache updated) {
    following.succeeded();
    cache = updated;
    refusal = null;
    if (isClosed) {
      updated.close();
      return;
    }
    Map<String, GroupMember> latest = new LinkedHashMap<>();
    updated.entries().values().stream()
        .sorted(Comparator.comparingLong(KeyValue::createRevision))
        .map(this::member)
        .filter(member -> !member.id().isEmpty())
        .forEach(
            member -> {
              latest.remove(member.id());
              latest.put(member.id(), member);
            });
    members = List.copyOf(latest.values());
    publishChange();
  }

  /**
   * Parses the key {@code ID/LEASE} after the prefix. The lease is optional, as in a key written by
   * hand.
   */
  private GroupMember member(KeyValue entry) {
    String rest = entry.keyText().substring(prefix.length());
    int slash = rest.lastIndexOf('/');
    return new GroupMember(
        slash < 0 ? rest : rest.substring(0, slash), entry.text(), entry.createRevision());
  }

  /** Completes when the listener has handled the current view. */
  private synchronized CompletionStage<?> publishChange() {
    GroupView view = currentView();
    if (cache != null && !view.equals(published)) {
      published = view;
      listener.accept(view);
    }
    long token = queueEntry != null && queueEntry.isHeld() ? queueEntry.token() : Long.MAX_VALUE;
    boolean hasJoined =
        members.stream().anyMatch(each -> each.id().equals(id) && each.token() >= token);
    if (cache != null && (id == null || hasJoined)) {
      ready.complete(view);
    }
    writePayload();
    return listener.handled();
  }

  private synchronized boolean hasEnded() {
    boolean hasEnded = isClosed || client.isClosed();
    if (hasEnded) {
      ready.cancel(false);
    }
    return hasEnded;
  }

  private synchronized void retry(
      RetryLogger logger, @Nullable Throwable failure, Runnable attempt) {
    if (hasEnded()) {
      return;
    }
    if (failure != null) {
      logger.failed(failure);
      if (!Retries.isTransient(client, failure)) {
        ready.completeExceptionally(failure);
      }
    }
    Retries.later(client, attempt);
  }

  /** Like {@link #close}, but doesn't wait. */
  public synchronized Pending<Void> closeAsync() {
    if (!isClosed) {
      isClosed = true;
      ready.cancel(false);
      if (loading != null) {
        loading.cancel(false);
      }
      if (cache != null) {
        cache.close();
      }
      if (queueEntry != null) {
        queueEntry.stepDown(LossReason.CLOSED, "the member left");
      }
      publishChange().thenRun(this::leave);
      // A listener that never returns must not keep this member in the group.
      Retries.after(client, ttl, this::leave);
    }
    return Pending.of(finished.thenRunAsync(() -> {}, scheduler.callbacks()));
  }

  private synchronized void leave() {
    if (request == null) {
      finished.complete(null);
    } else {
      request.withdraw().whenComplete((left, failure) -> finished.complete(null));
    }
  }

  /**
   * Leaves the group and stops following it. A member's listener first receives a view without
   * {@link GroupView#self}. The other members see the departure after the listener has returned, or
   * after the TTL. Waits for these steps, unless it is called from the listener.
   */
  @Override
  public void close() {
    Pending<Void> closed = closeAsync();
    if (!listener.isCurrentThread()) {
      Cleanup.await(closed);
    }
  }
}
