package synod.api.etcd.kv;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.access.LastSliceSink;
import synod.access.read.CompactRevision;
import synod.access.read.Slices;
import synod.access.serving.SharedResources;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.CompactionRequest;
import synod.etcd.messages.CompactionResponse;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;

/**
 * Translates etcd's compaction of a revision. etcd keeps the events of that revision, but drops the
 * values that they have replaced. The store can only drop both together. It therefore keeps both,
 * unless their space matters: if the revision has deleted much data, or if puts are refused, so
 * that there may be no later revision to compact. Confined to the event loop.
 */
public final class Compactor {
  /** More than a single key has, unless the limit on requests was raised. */
  private static final long LARGE_DELETION_BYTES = 2 << 20;

  /** The time that the watches of all members get to reach a large deletion. */
  private static final Duration WATCH_GRACE = Duration.ofSeconds(1);

  private final SharedResources resources;
  private final KvService keys;
  private final MemberIds ids;

  /**
   * The revision after the latest one whose events this node has discarded. The store reports it as
   * compacted, but a client that asks for its compaction repeats nothing, and gets no error.
   */
  private long compactedEarly = -1;

  public Compactor(SharedResources resources, KvService keys, MemberIds ids) {
    this.resources = resources;
    this.keys = keys;
    this.ids = ids;
  }

  public CompletionStage<CompactionResponse> compact(
      CompactionRequest request, RpcResponder<?> call) {
    long revision = request.getRevision();
    return resources
        .store()
        .catchUp(call.timeout())
        .thenCompose(
            reached -> {
              Query.RevisionsAnswer now = (Query.RevisionsAnswer) reached.answer();
              if (revision > now.revision()) {
                throw EtcdError.FUTURE;
              }
              CompactionResponse done =
                  CompactionResponse.newBuilder().setHeader(ids.header(now.revision())).build();
              return discardsEvents(revision, now)
                  .thenCompose(discards -> compact(revision, discards, now, call))
                  .thenApply(_ -> done);
            });
  }

  private CompletionStage<Boolean> discardsEvents(long revision, Query.RevisionsAnswer now) {
    if (revision == now.revision() && resources.node().isOverQuota()) {
      return completedFuture(true);
    }
    LastSliceSink<Boolean> isLarge = new LastSliceSink<>("", () -> false);
    return resources
        .store()
        .changes(
            false,
            view -> Slices.single(0, () -> view.hasDeletedAtLeast(revision, LARGE_DELETION_BYTES)),
            isLarge)
        .thenCompose(_ -> isLarge.last() ? afterGrace() : completedFuture(false));
  }

  private CompletionStage<Boolean> afterGrace() {
    CompletableFuture<Boolean> passed = new CompletableFuture<>();
    resources.loop().after(WATCH_GRACE, () -> passed.complete(true));
    return passed;
  }

  private CompletionStage<?> compact(
      long revision, boolean discardsEvents, Query.RevisionsAnswer now, RpcResponder<?> call) {
    long firstKept = revision + (discardsEvents ? 1 : 0);
    long compacted = CompactRevision.of(now.compacted());
    if (firstKept < compacted || (firstKept == compacted && revision != compactedEarly)) {
      throw EtcdError.COMPACTED;
    }
    if (revision <= 1) {
      // Nothing to compact: there are no changes before the first revision.
      return completedFuture(null);
    }
    return keys.write(new Command.Compact(firstKept - 1), call, Result.Compacted.class)
        .thenRun(() -> compactedEarly = discardsEvents ? firstKept : -1);
  }
}
