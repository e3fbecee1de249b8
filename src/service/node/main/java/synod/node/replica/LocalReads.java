package synod.node.replica;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import synod.logging.Log;
import synod.model.internal.Query;
import synod.node.message.GatewayMessage;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.ReaderThreads;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.backend.NotInMemoryException;
import synod.store.gateway.Gateway;

/**
 * Executes the gateway's reads on the local replica. A read waits until the published view is
 * recent enough, and is then answered from that view: at once if the data is in memory, and
 * otherwise on a reader thread. The learner is not involved, so reads and the learner never block
 * each other. Confined to the gateway actor.
 */
public final class LocalReads {
  private static final Log LOG = Log.of(LocalReads.class);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  private final NodeContext node;
  private final LocalRoles roles;
  private final ReaderThreads threads;

  /** Reads that wait for a slot or revision to be published, keyed by the gateway's read id. */
  private final Map<Long, Gateway.LocalRead> waiting = new TreeMap<>();

  private final List<Gateway.LocalRead> failed = new ArrayList<>();
  private long retryAt = Long.MAX_VALUE;

  public LocalReads(NodeContext node, LocalRoles roles, ReaderThreads threads) {
    this.node = node;
    this.roles = roles;
    this.threads = threads;
  }

  public void add(Gateway.LocalRead read) {
    waiting.put(read.id(), read);
  }

  /**
   * Starts the reads that the latest view can answer.
   *
   * @param now receives the answers that need no reader thread
   */
  public void answerReached(Consumer<GatewayMessage.ReadDone> now) {
    if (!waiting.isEmpty() && !answerFromLatest(now)) {
      roles.awaitView();
      answerFromLatest(now); // a view may have been published before awaitView()
    }
  }

  /** Returns true if no reads are still waiting. */
  private boolean answerFromLatest(Consumer<GatewayMessage.ReadDone> now) {
    long time = node.now();
    ReadViews.Position latest = node.views().position();
    waiting
        .values()
        .removeIf(
            read -> read.deadline() - time <= 0 || (latest != null && start(read, latest, now)));
    return waiting.isEmpty();
  }

  private boolean start(
      Gateway.LocalRead read, ReadViews.Position latest, Consumer<GatewayMessage.ReadDone> now) {
    if (latest.wasSkippedByRestore(read.minRevision())) {
      now.accept(
          new GatewayMessage.ReadRefused(
              read.incarnation(),
              read.id(),
              "revision "
                  + read.minRevision()
                  + " is from before this store was restored from a backup, and its changes are"
                  + " not here: read without a minimum revision"));
    } else if (latest.applied() < read.minSlot() || latest.revision() < read.minRevision()) {
      return false;
    } else if (read.queries().stream().allMatch(Query.Revisions.class::isInstance)) {
      // These reads are barriers, whose callers pin their own views.
      List<Query.Answer> answers = Collections.nCopies(read.queries().size(), latest.revisions());
      now.accept(
          new GatewayMessage.ReadAnswers(read.incarnation(), read.id(), answers, latest.applied()));
    } else {
      return startInView(read, now);
    }
    return true;
  }

  /** Views never go back, so the latest one is recent enough. Returns false if there is none. */
  private boolean startInView(Gateway.LocalRead read, Consumer<GatewayMessage.ReadDone> now) {
    try (ReadView view = node.views().pin()) {
      if (view != null && !answerFromMemory(read, view.inMemory(), now)) {
        ReadView pinned = view.pin();
        boolean isShort = read.queries().stream().allMatch(ReaderThreads::isShort);
        (isShort ? threads.shortReads() : threads.longReads()).execute(() -> read(read, pinned));
      }
      return view != null;
    }
  }

  /** Tries every query even after a miss, so that the reader thread caches all missing values. */
  private static boolean answerFromMemory(
      Gateway.LocalRead read, ReadView view, Consumer<GatewayMessage.ReadDone> now) {
    List<Query.Answer> answers = new ArrayList<>(read.queries().size());
    boolean isComplete = true;
    for (Query query : read.queries()) {
      if (!(query instanceof Query.Revisions || ReaderThreads.isOneKey(query))) {
        return false;
      }
      try {
        answers.add(view.read(query));
      } catch (NotInMemoryException e) {
        isComplete = false;
      }
    }
    if (isComplete) {
      now.accept(
          new GatewayMessage.ReadAnswers(read.incarnation(), read.id(), answers, view.applied()));
    }
    return isComplete;
  }

  /** Runs on a reader thread. */
  private void read(Gateway.LocalRead read, ReadView view) {
    try (view) {
      roles.gateway().send(answers(read, view));
    } catch (RuntimeException e) {
      LOG.warn("{}: a read failed, and will be repeated: {}", node.name(), e.toString());
      roles.gateway().send(new GatewayMessage.ReadFailed(read));
    }
  }

  /**
   * Queues a failed read to be repeated after a pause. The read may have failed because the state
   * was being replaced. It must not wait for a later slot, which an idle cluster never chooses.
   */
  public void retryLater(Gateway.LocalRead read) {
    failed.add(read);
    retryAt = Math.min(retryAt, node.now() + RETRY_PAUSE.toNanos());
  }

  /** The time at which failed reads are due; {@link Long#MAX_VALUE} if there are none. */
  public long retryAt() {
    return retryAt;
  }

  /** Lets the failed reads wait for {@link #answerReached} again. */
  public void retryFailed() {
    failed.forEach(this::add);
    failed.clear();
    retryAt = Long.MAX_VALUE;
  }

  private static GatewayMessage answers(Gateway.LocalRead read, ReadView view) {
    List<Query.Answer> answers = read.queries().stream().map(view::read).toList();
    return new GatewayMessage.ReadAnswers(read.incarnation(), read.id(), answers, view.applied());
  }
}
