package synod.node.peer.akka;

import akka.actor.Address;
import java.util.ArrayList;
import java.util.List;
import synod.membership.Hosts;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.node.peer.channel.PeerChannels;
import synod.node.peer.channel.PeerTraffic;
import synod.node.runtime.NodeContext;
import synod.node.state.NodeCondition;

/**
 * Another member that uses Akka, and whose process the membership protocol has verified.
 *
 * @param address the host that the cluster has recorded, with the Akka port that the peer reports
 * @param hasJoined whether the peer is in an Akka cluster, or is founding one
 * @param ticket the ticket that the peer has issued to this node
 */
record AkkaPeer(String name, Address address, boolean hasJoined, long ticket) {
  /** Returns the peers that answer and to which the channel is up, sorted by name. */
  static List<AkkaPeer> all(NodeContext node, PeerChannels channels) {
    MembershipView view = node.membership().get();
    List<AkkaPeer> peers = new ArrayList<>();
    for (PeerReport report : view.verifiedReports()) {
      NodeCondition.Akka akka = NodeCondition.of(report).akka();
      MembershipView.Route route = view.peers().get(report.name());
      PeerTraffic channel = channels.traffic().get(report.name());
      if (akka != null
          && !akka.equals(NodeCondition.Akka.STARTING)
          && route != null
          && channel != null
          && channel.isConnected()
          && channel.process() == report.process()) {
        String host = Hosts.bracketed(route.address().host());
        Address address = new Address("akka", node.config().clusterName(), host, akka.port());
        peers.add(new AkkaPeer(report.name(), address, akka.hasJoined(), channel.ticket()));
      }
    }
    return peers;
  }
}
