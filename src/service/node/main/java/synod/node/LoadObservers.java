package synod.node;

import java.util.List;
import synod.logging.Log;
import synod.model.Reason;
import synod.node.health.Limit;
import synod.node.health.LimitUse;
import synod.node.health.NodeEvent;
import synod.node.health.Refusal;
import synod.node.loop.NodeLoop;
import synod.node.loop.NodeLoops;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.state.Fact;
import synod.node.state.GatewayLoad;
import synod.storage.DiskStorage;
import synod.storage.log.WalWriter;

/** Turns what a node's disk, loops and gateway report into events and metrics. */
final class LoadObservers {
  private static final Log LOG = Log.of(Node.class);

  private LoadObservers() {}

  /**
   * Reports the load on the disk and the event loops, and any stalls, in the node's events and
   * status.
   */
  static void observe(NodeContext node, LocalRoles roles, DiskStorage storage, NodeLoops loops) {
    for (NodeLoop loop : List.of(loops.roles(), loops.clients())) {
      boolean isClients = loop == loops.clients();
      loop.onStall(
          nanos ->
              node.events().publish(new NodeEvent.EventLoopStall(node.name(), isClients, nanos)));
    }
    storage.onWrite(
        new WalWriter.Listener() {
          @Override
          public void written(int writes, int records, long nanos) {
            node.events().publish(new NodeEvent.LogFlushed(node.name(), records, nanos));
          }

          @Override
          public void delayed(String reason) {
            if (reason.isEmpty()) {
              LOG.info("{}: writes to the acceptor's log have resumed", node.name());
            } else {
              LOG.warn(
                  "{}: writes to the acceptor's log are delayed: {}. The acceptor doesn't vote meanwhile",
                  node.name(),
                  reason);
            }
            roles.votingDelayed(reason);
          }
        });
  }

  /** Reports the requests that the gateway holds, and those that it refuses for overload. */
  static void observeGateway(NodeContext node, LimitUse limits, Fact<GatewayLoad> load) {
    limits.track(
        Limit.GATEWAY,
        () -> load.get().requestsInFlight(),
        node.config().limits().maxRequestsInFlight());
    node.events()
        .listen(
            event -> {
              if (event instanceof NodeEvent.RequestsUnserved unserved
                  && unserved.refused().containsKey(Reason.OVERLOADED)) {
                limits.refused(Refusal.OVERLOAD, unserved.refused().get(Reason.OVERLOADED));
              }
            });
  }
}
