package synod.embedded.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import synod.client.SynodClient;

/** A handle to a running node that uses only types visible to the application. Thread-safe. */
public interface NodeHandle {
  /**
   * The node's state at one moment.
   *
   * @param leader the owner of the highest known ballot
   * @param epoch the epoch of that ballot
   * @param round the round of that ballot
   * @param leading whether this node leads with that ballot
   * @param notReady why the node is not ready; empty if it is ready
   * @param failure why the node cannot serve without an operator, unless it was asked to stop
   */
  record State(
      Optional<String> notReady,
      Optional<String> failure,
      long revision,
      Optional<String> leader,
      long epoch,
      long round,
      boolean leading) {
    public boolean ready() {
      return notReady.isEmpty();
    }
  }

  State state();

  /** Waits until the node is ready. Returns false if it stops or the timeout elapses first. */
  boolean awaitReady(Duration timeout) throws InterruptedException;

  /** Returns whether the cluster has users or roles, or its members have ever changed. */
  boolean isReconfigured();

  /** Returns the time of the last successful scheduled backup. */
  Optional<Instant> lastBackup();

  /** Finalizes an upgrade, and returns the cluster's feature level. Blocks. */
  int finalizeUpgrade();

  /** Returns a new client that calls the node directly. */
  SynodClient client();

  /**
   * Intercepts the node's protocol messages to other nodes.
   *
   * @param faults receives the destination's name and an action that sends the message. The
   *     callback must not block; it may delay the action or never run it
   */
  void injectFaults(BiConsumer<String, Runnable> faults);

  /** Starts a graceful shutdown and returns immediately. */
  void stop();

  /** Completes when the node has stopped and its data directory is closed. */
  CompletionStage<Void> whenStopped();
}
