package synod.node.peer;

import java.util.List;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.node.config.Members;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.state.NodeFacts;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * A node's description of its cluster, for a process that has not started its own node.
 *
 * @param from the node that has answered
 * @param votes whether that node's acceptor votes, and its replica is intact
 * @param quorum the number of acceptors that the larger quorum needs
 * @param founders the acceptors that formed the cluster: see {@link Quorums#encode}
 */
public record Introduction(
    String from,
    String clusterId,
    String founders,
    boolean votes,
    int quorum,
    List<Member> members) {

  /**
   * @param peerPort the member's peer port
   */
  public record Member(String name, String host, int peerPort, boolean hasVote) {}

  /** The node must belong to a cluster. */
  static Introduction of(NodeContext node, Participation participation) {
    Members members = participation.members();
    Quorums quorums = members.quorums();
    NodeFacts.View view = node.facts().view();
    return new Introduction(
        node.name(),
        participation.clusterId(),
        participation.founders().encode(),
        participation.isVoter()
            && view.live()
            && view.isUp(Role.ACCEPTOR)
            && (view.isUp(Role.LEARNER) || !node.config().has(Role.LEARNER)),
        Math.max(quorums.phase1(), quorums.phase2()),
        members.nodes().stream()
            .map(
                each ->
                    new Member(
                        each.name(),
                        each.host(),
                        each.peerPort(),
                        quorums.acceptors().contains(each.name())))
            .toList());
  }

  byte[] encode() {
    ByteWriter to = new ByteWriter().string(from).string(clusterId).string(founders);
    return to.bool(votes)
        .varint(quorum)
        .list(
            members,
            (out, each) ->
                out.string(each.name).string(each.host).varint(each.peerPort).bool(each.hasVote))
        .toBytes();
  }

  /** Throws a {@code CodecException} if the bytes are malformed. */
  public static Introduction decode(byte[] bytes) {
    ByteReader from = new ByteReader(bytes);
    return new Introduction(
        from.string(),
        from.string(),
        from.string(),
        from.bool(),
        from.intVarint(),
        from.list(each -> new Member(each.string(), each.string(), each.intVarint(), each.bool())));
  }
}
