package synod.embedded.hosted;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import synod.access.LocalWorker;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.thread.Cleanup;
import synod.embedded.internal.NodeHandle;
import synod.membership.Members;
import synod.model.Reason;
import synod.model.internal.AccessControl;
import synod.node.Finalization;
import synod.node.NodeApi;
import synod.node.Synod;
import synod.node.health.NotReadyReasons;
import synod.node.state.NodeSummary;
import synod.paxos.Ballot;

/** Exposes a node to the classes outside the private class loader. */
final class HostedNode implements NodeHandle {
  private final Synod node;
  private final CompletionStage<Void> stopped;
  private volatile boolean isStopRequested;

  /**
   * @param cleanUp runs when the node has ended, on a thread of its own, because it may block
   */
  HostedNode(Synod node, Runnable cleanUp) {
    this.node = node;
    stopped =
        node.whenEnded()
            .thenRunAsync(cleanUp, task -> new Thread(task, "synod-clean-up").start())
            .toCompletableFuture()
            .minimalCompletionStage();
  }

  @Override
  public State state() {
    NodeSummary view = node.api().monitor().summary();
    Ballot ballot = view.leader();
    return new State(
        notReady(view),
        failure(view),
        view.revision(),
        Optional.of(ballot.proposer()).filter(name -> !name.isEmpty()),
        ballot.epoch(),
        ballot.round(),
        view.leading());
  }

  private Optional<String> notReady(NodeSummary view) {
    if (node.hasEnded()) {
      return Optional.of("the replica has stopped");
    } else if (!node.isReady()) {
      return Optional.of(NotReadyReasons.reason(view).orElse(NotReadyReasons.NOT_CAUGHT_UP));
    }
    return node.api().monitor().whyStuck();
  }

  private Optional<String> failure(NodeSummary view) {
    if (isStopRequested || isRepairing()) {
      return Optional.empty();
    }
    return node.whyFailed()
        .or(() -> NotReadyReasons.failure(view))
        .or(
            () ->
                Optional.of("it ended after a fatal error; see the log")
                    .filter(reason -> node.hasEnded()));
  }

  /** Whether the node restarts for a repair, or will once the other members can do without it. */
  private boolean isRepairing() {
    NodeApi nodeApi = node.api();
    Members members = nodeApi.monitor().members();
    String name = nodeApi.config().self().name();
    long others =
        members.voterDisks().keySet().stream().filter(other -> !other.equals(name)).count();
    boolean isDue =
        nodeApi.monitor().damage().isPresent()
            && nodeApi.config().joining().isAutomatic()
            && others >= members.quorum();
    return !node.hasEnded() && (isDue || nodeApi.monitor().isDiscarding());
  }

  @Override
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    return node.awaitReady(timeout);
  }

  @Override
  public boolean isReconfigured() {
    AccessControl access = node.api().monitor().access().control();
    return node.api().monitor().members().listedSince() > 0
        || !access.users().isEmpty()
        || !access.roles().isEmpty();
  }

  @Override
  public Optional<Instant> lastBackup() {
    return node.api().monitor().backups().last();
  }

  @Override
  public int finalizeUpgrade() {
    if (isStopRequested || node.hasEnded()) {
      throw new RefusedException(Reason.CLOSED, "the replica has stopped");
    }
    NodeApi nodeApi = node.api();
    CompletableFuture<Finalization> running =
        Finalization.run(nodeApi, nodeApi.config().timing().requestTimeout()).toCompletableFuture();
    Cleanup.await(running);
    Finalization done = running.join();
    return switch (done.status()) {
      case RAISED, UNCHANGED -> done.level();
      case REFUSED, UNAVAILABLE -> throw new RefusedException(Reason.UNAVAILABLE, done.problem());
      case UNKNOWN -> throw new UnknownOutcomeException(done.problem());
    };
  }

  @Override
  public SynodClient client() {
    return InternalClient.create(new LocalWorker(node));
  }

  @Override
  public void injectFaults(BiConsumer<String, Runnable> faults) {
    node.injectFaults(faults::accept);
  }

  @Override
  public void stop() {
    isStopRequested = true;
    node.stop();
  }

  @Override
  public CompletionStage<Void> whenStopped() {
    return stopped;
  }
}
