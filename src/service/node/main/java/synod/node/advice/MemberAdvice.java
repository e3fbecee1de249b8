package synod.node.advice;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import synod.membership.FounderList;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.StateReason;

/**
 * Words each {@link StateReason} for operators. The advice must hold for every launcher. A node
 * cannot know whether its data is the only copy, so the advice saves the data before it gives up a
 * directory.
 */
public final class MemberAdvice {
  private static final String LOST_MAJORITY =
      "Start the other members. If their disks are lost too, see \"Recover from the loss of a majority\" in docs/operate/recovery.md";
  private static final String SAVE_AND_MOVE_ASIDE =
      "save this node's data with \"synod backup --stale FILE --http ADDRESS\", using its client address."
          + " Then stop the node, move its data directory aside without deleting it, and start the node";

  private MemberAdvice() {}

  /** Returns what a node lacks, and what an operator can do about it; empty if it lacks nothing. */
  public static Optional<String> problem(MemberState state) {
    String context =
        switch (state.kind()) {
          case FORMING -> "the cluster has not formed yet, or has not been found: ";
          case DAMAGED -> "this node's data is damaged: ";
          default -> "";
        };
    return state.reason().map(reason -> context + of(reason));
  }

  static String of(StateReason reason) {
    return switch (reason) {
      case StateReason.Forming forming -> forming(forming);
      case StateReason.Joining joining -> joining(joining);
      case StateReason.Disk disk -> disk(disk);
      case StateReason.Simple simple -> plain(simple);
    };
  }

  private static String plain(StateReason.Simple reason) {
    return switch (reason) {
      case STARTING -> "this node is starting";
      case FOUNDERS_HAVE_NOT_AGREED -> "waiting for all initial members to agree";
      case FORMATION_IS_NOT_DURABLE -> "this node is recording that the cluster has formed";
      case PEERS_ARE_IN_SEVERAL_CLUSTERS ->
          "the listed peers belong to different clusters, and no majority of them agrees. Check their data directories";
      case NAME_IS_NOT_RECORDED ->
          "this node has been added, and waits for the leader to record its name";
      case PEERS_HAVE_NOT_ANSWERED ->
          "this node has just started, and asks the other members whether its disk is up to date";
      case NEW_ACCEPTOR_LAGS -> "this member has no vote yet, and gets it when it has caught up";
      case COPY_LAGS ->
          "this node's data directory is a copy, so keep the other members running until it has caught up with them";
      case LOG_HAS_FORKED ->
          "this node does not serve, because its log differs from the cluster's log. A member has run on an older copy of its disk,"
              + " so the cluster may lack acknowledged writes that this node holds."
              + " To rejoin, "
              + SAVE_AND_MOVE_ASIDE;
      case REMOVED_BUT_NEEDED ->
          "this node is no longer a member, but must keep running until the remaining members have a leader; send requests to another node";
      case REMOVED ->
          "this node is no longer a member and can be shut down; send requests to another node";
    };
  }

  private static String forming(StateReason.Forming reason) {
    return switch (reason) {
      case StateReason.NoCluster none -> "waiting for a running cluster at " + none.peers();
      case StateReason.SilentFounders silent ->
          String.format(
              Locale.ROOT,
              "waiting for %1$s. A new cluster needs all of its initial members, not only a majority. Start %1$s%2$s (docs/operate/recovery.md)",
              String.join(", ", silent.names()),
              silent.bootstrap().map(MemberAdvice::bootstrap).orElse(""));
      case StateReason.FounderHasOtherName other ->
          String.format(
              Locale.ROOT,
              "the node at %s is named %s, not %s",
              other.listed().address(),
              other.found(),
              other.listed().name());
      case StateReason.FounderHasOtherCluster other ->
          other.name() + " belongs to another cluster, or waits for one; see its log";
      case StateReason.FounderHasOtherList other ->
          String.format(
              Locale.ROOT,
              "the acceptors or quorums in the configuration of %s differ from those of this node. All nodes of a new cluster need the same list",
              other.name());
      case StateReason.FounderHasOtherOrigin other ->
          String.format(
              Locale.ROOT,
              "this node %s, but %s %s; restore all nodes from the same backup, with the same options",
              origin(other.ownOrigin()),
              other.name(),
              origin(other.restoredFrom()));
    };
  }

  private static String bootstrap(StateReason.BootstrapQuorum quorum) {
    return (quorum.isReachable()
            ? ". Or, "
            : ". Once " + quorum.size() + " acceptors are up, and only ")
        + "if this cluster has never run, \"synod bootstrap\" forms it without the rest. If it has run before, that would start a second, empty cluster";
  }

  private static String origin(String restoredFrom) {
    return restoredFrom.isEmpty() ? "started empty" : "was restored from " + restoredFrom;
  }

  private static String joining(StateReason.Joining reason) {
    return switch (reason) {
      case StateReason.RestoredAlone restored ->
          String.format(
              Locale.ROOT,
              "this node was restored from %s, but its peers belong to a running cluster with other data. To use the backup, stop that cluster and restore every voter. To join that cluster without the backup's data, keep the backup, and start this node with a new data directory",
              restored.restoredFrom());
      case StateReason.Misplaced misplaced -> {
        Member self = misplaced.self();
        yield String.format(
            Locale.ROOT,
            "the member %1$s is recorded at %2$s, not at %3$s. If it has moved, run \"synod member update %1$s %4$s\" with the --http address of another member; otherwise two nodes have the same name",
            self.name(),
            misplaced.recorded(),
            self.address(),
            options(self));
      }
      case StateReason.AddressIsTaken taken ->
          String.format(
              Locale.ROOT,
              "the member at %s is named %s. Start this node with that name",
              taken.member().address(),
              taken.member().name());
      case StateReason.WasRemoved removed ->
          "an operator has removed a member with this name or address, so this node is not added automatically. "
              + add(removed.self());
      case StateReason.NotAMember outsider ->
          "this node is not a member of the running cluster. "
              + add(outsider.self())
              + (outsider.admitsListed()
                  ? ", or list it in the configuration of a majority of the members"
                  : "");
      case StateReason.NoQuorum unconfirmed ->
          (unconfirmed.hasLostDisk()
                  ? "this acceptor has lost its data, and waits"
                  : "this node waits")
              + " until a quorum of the acceptors of its cluster have confirmed that it is a member. "
              + LOST_MAJORITY;
    };
  }

  private static String add(Member node) {
    return String.format(
        Locale.ROOT,
        "To add it, run \"synod member add %s --kind %s %s\" or etcdctl member add",
        node.name(),
        node.kind().label(),
        options(node));
  }

  private static String options(Member node) {
    String peer = "--host " + node.host() + " --peer-port " + node.peerPort();
    return node.clientPort() == 0 ? peer : peer + " --client-port " + node.clientPort();
  }

  private static String disk(StateReason.Disk reason) {
    return switch (reason) {
      case StateReason.UnknownListed unknown ->
          "this node's data belongs to a cluster of one, but --initial-cluster also lists "
              + String.join(", ", unknown.names())
              + ". The data may be left over from another cluster, so the node waits for them. No other node has a copy of this data."
              + " To serve it, list only this node in --initial-cluster."
              + " To join the others without it, keep this directory, and start the node with a new --data-dir";
      case StateReason.CopyAwaits copy ->
          String.format(
              Locale.ROOT,
              "this node's data directory is a copy, which may lack acknowledged writes, so the node waits for %1$s."
                  + " It needs every other voter, running with the data that it has voted with."
                  + " If that is impossible, and the copy is current or you accept the loss, stop this node,"
                  + " run \"synod trust-copy DIR\" with its data directory, and start it",
              String.join(", ", copy.names()));
      case StateReason.FoundersAreOutgrown founders ->
          "this member gets no vote yet. " + outgrown(founders.names());
      case StateReason.DiskIsNotNamed disk -> notNamed(disk);
      case StateReason.Claimed claim ->
          String.format(
                  Locale.ROOT,
                  "cluster ID mismatch: this node's data belongs to cluster %s, but cluster %s (%s) lists it as a voter, so this node does not serve",
                  claim.ownCluster(),
                  claim.cluster(),
                  String.join(", ", claim.members()))
              + ". The data is kept, and may be the only copy; see \"Nodes of two clusters\" in docs/operate/recovery.md."
              + " To serve this data, remove the node from the other cluster, or stop it and run \"synod unfence DIR\" with its data directory."
              + " To join the other cluster instead, "
              + SAVE_AND_MOVE_ASIDE;
      case StateReason.DamageWithoutCopy found ->
          found.damage()
              + ". No other node has a copy. Restore a backup (docs/operate/recovery.md)";
      case StateReason.DamageNeedsOperator found ->
          found.damage()
              + ". Automatic repairs are off, and the cluster may still need this node's votes. Once \"synod health --can-stop "
              + found.name()
              + "\" succeeds, stop the node, move its data directory aside without deleting it, start the node, and "
              + replace(found.name());
      case StateReason.DamageAwaitsRepair found -> {
        String waits = "The node repairs itself as soon as the other acceptors have a quorum. ";
        yield found.damage() + ". " + found.cannotDiscard().orElse(waits + LOST_MAJORITY);
      }
    };
  }

  /** Explains why a cluster must not outgrow the list of these members, and what to change. */
  static String outgrown(List<String> founders) {
    return secondCluster(founders) + " " + listAll(new FounderList(founders, false));
  }

  /** Says how to cure the risk that {@link #secondCluster} describes. */
  public static String listAll(FounderList founders) {
    String where = " on " + String.join(", ", founders.names());
    return founders.isFixed()
        ? "List all members in --initial-cluster"
            + where
            + ", or set --initial-cluster-state=existing there, and restart"
        : "List all members in synod.cluster.nodes"
            + where
            + ". A node reads its cluster file again by itself, and an embedded replica needs a restart";
  }

  /** Says in one sentence what these members risk, whose configurations list only each other. */
  public static String secondCluster(List<String> founders) {
    String names = String.join(", ", founders);
    return founders.size() == 1
        ? names
            + " lists no other voter, so after the loss of its disk it could start a second, empty cluster."
        : names
            + " list no other voters, so after the loss of their disks they could start a second, empty cluster.";
  }

  private static String notNamed(StateReason.DiskIsNotNamed disk) {
    String cause =
        disk.wasAbsent()
            ? "the cluster has formed without this acceptor"
            : "this acceptor has lost its data";
    if (disk.repairs()) {
      return cause
          + ", and it gets its vote when it has caught up with a quorum of the other acceptors. If this lasts, run \"synod health\"";
    }
    String condition =
        disk.wasAbsent() ? "To give it its vote" : "Check its data directory. If the data is lost";
    return cause + ", and automatic repairs are off. " + condition + ", " + replace(disk.name());
  }

  private static String replace(String name) {
    return "run \"synod member replace " + name + "\"";
  }
}
