package synod.node;

import java.util.concurrent.CompletionStage;
import synod.node.health.NodeEvent;

/** An API through which a replica serves clients, in addition to the API for Java clients. */
public interface Endpoint {
  /**
   * Receives every event of the replica from startup onward. Called on the thread of the actor that
   * publishes the event.
   */
  void on(NodeEvent event);

  /**
   * Opens the endpoint's port, which is closed when the replica's actor system terminates.
   *
   * @return a stage that fails with a message for the operator if the port cannot be opened
   */
  CompletionStage<?> open(NodeApi nodeApi);
}
