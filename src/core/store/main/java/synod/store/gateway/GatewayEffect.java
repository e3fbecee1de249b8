package synod.store.gateway;

import java.util.function.Consumer;
import synod.model.request.Outcome;
import synod.paxos.Effect;

/** An action that a {@link Gateway} asks its caller to carry out. */
public sealed interface GatewayEffect {
  /** Sends a message to the proposer of the presumed leader, or to an acceptor. */
  record Send(Effect.Send message) implements GatewayEffect {}

  /** Asks this node's replica to answer queries from a read view. */
  record Read(Gateway.LocalRead read) implements GatewayEffect {}

  /** Delivers an outcome to the caller that was passed to {@link Gateway#request}. */
  record Reply(Consumer<Outcome> caller, Outcome outcome) implements GatewayEffect {}

  /** Reports the number of requests in a batch that was sent for the first time, for metrics. */
  record Batched(boolean writes, int requests) implements GatewayEffect {}

  /** Reports the number of messages that were retransmitted, for metrics. */
  record Retransmitted(int messages) implements GatewayEffect {}
}
