package synod.membership;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import synod.membership.MemberState.Kind;
import synod.paxos.Role;

/** Derives the {@link MemberState} of a node from its record and its roles. */
final class StateRules {
  private StateRules() {}

  /**
   * Returns the current state.
   *
   * @param durable the node's record as far as it is durable, which alone can grant a right
   * @param hasChecked see {@link StartupCheck#isDone}
   */
  static MemberState state(StepInputs inputs, NodeRecord durable, boolean hasChecked) {
    return withoutPeers(inputs, durable)
        .orElseGet(
            () ->
                ofMember(inputs, hasChecked && inputs.nodeRecord().disk().equals(durable.disk())));
  }

  /** Returns the state of a process that has not taken a step, and so does not know its epoch. */
  static MemberState initial(StepInputs inputs) {
    return withoutPeers(inputs, inputs.nodeRecord())
        .orElse(new MemberState(Kind.CHECKING, StateReason.Simple.PEERS_HAVE_NOT_ANSWERED));
  }

  /** Returns the state of a node that has no cluster or is isolated from it; otherwise empty. */
  private static Optional<MemberState> withoutPeers(StepInputs inputs, NodeRecord durable) {
    NodeRecord nodeRecord = inputs.nodeRecord();
    NodeRecord.Claim claim = nodeRecord.claim() != null ? nodeRecord.claim() : durable.claim();
    if (!nodeRecord.isFormed()) {
      return Optional.of(Formation.state(inputs));
    } else if (claim != null) {
      List<String> names = claim.members().nodes().stream().map(Member::name).toList();
      StateReason claimed =
          new StateReason.Claimed(claim.members().cluster(), names, nodeRecord.clusterId());
      return Optional.of(new MemberState(Kind.FENCED, claimed));
    }
    return nodeRecord.fork() == null
        ? Optional.empty()
        : Optional.of(new MemberState(Kind.DIVERGED, StateReason.Simple.LOG_HAS_FORKED));
  }

  private static MemberState ofMember(StepInputs inputs, boolean trustsDisk) {
    boolean mayVote = trustsDisk && inputs.hasVoterDisk();
    Member self = inputs.latest().node(inputs.name()).orElse(null);
    if (self == null) {
      StateReason removed =
          isDecommissioned(inputs)
              ? StateReason.Simple.REMOVED
              : StateReason.Simple.REMOVED_BUT_NEEDED;
      return new MemberState(Kind.REMOVED, mayVote, Optional.of(removed));
    } else if (inputs.local().damage().isPresent()) {
      return new MemberState(Kind.DAMAGED, mayVote, Optional.of(damage(inputs)));
    } else if (!inputs.hasVoterDisk()) {
      return self.has(Role.ACCEPTOR)
          ? new MemberState(Kind.CATCHING_UP, whyNoVote(inputs))
          : new MemberState(Kind.REPLICATING, false, Optional.empty());
    } else if (!mayVote) {
      return new MemberState(Kind.CHECKING, StartupCheck.whyBlocked(inputs));
    } else if (!self.address().equals(inputs.address())) {
      StateReason misplaced = new StateReason.Misplaced(inputs.settings().self(), self.address());
      return new MemberState(Kind.VOTING, true, Optional.of(misplaced));
    }
    if (!inputs.nodeRecord().isCopy()) {
      return MemberState.VOTING;
    }
    // The node is not ready, because an election could not count its promise without all voters.
    List<String> missing = CopyCheck.missing(inputs);
    StateReason copy =
        missing.isEmpty() ? StateReason.Simple.COPY_LAGS : new StateReason.CopyAwaits(missing);
    return new MemberState(Kind.VOTING, true, Optional.of(copy));
  }

  /**
   * The new members need the removed acceptors until they have a leader. A peer with a later epoch
   * may be about to show that the node has been added again.
   */
  private static boolean isDecommissioned(StepInputs inputs) {
    long epoch = inputs.latest().epoch();
    List<Peer> peers = inputs.ownPeers();
    return peers.stream().anyMatch(peer -> peer.progress().leader().epoch() >= epoch)
        && peers.stream().allMatch(peer -> peer.report.cluster().orElseThrow().epoch() <= epoch);
  }

  private static StateReason damage(StepInputs inputs) {
    String damage = inputs.local().damage().orElseThrow();
    if (inputs.latest().nodes().size() == 1) {
      return new StateReason.DamageWithoutCopy(damage);
    }
    return inputs.settings().repairs()
        ? new StateReason.DamageAwaitsRepair(damage, inputs.local().cannotDiscard())
        : new StateReason.DamageNeedsOperator(damage, inputs.name());
  }

  private static StateReason whyNoVote(StepInputs inputs) {
    Members latest = inputs.latest();
    if (!latest.isVoter(inputs.name())) {
      Map<String, FounderList> lists = new TreeMap<>();
      lists.put(inputs.name(), FounderList.of(inputs.settings()));
      inputs.verifiedPeers().forEach(peer -> lists.put(peer.report.name(), peer.report.founders()));
      // The leader promotes all members that are ready at once.
      long joining = latest.nodes().stream().filter(latest::isJoining).count();
      return FounderList.blocking(latest.quorums().size() + (int) joining, lists)
          .<StateReason>map(StateReason.FoundersAreOutgrown::new)
          .orElse(StateReason.Simple.NEW_ACCEPTOR_LAGS);
    } else if (latest.isVoterDisk(inputs.name(), inputs.nodeRecord().disk())) {
      return StateReason.Simple.NEW_ACCEPTOR_LAGS;
    }
    boolean repairs =
        inputs.settings().repairs()
            && inputs.ownPeers().stream()
                .allMatch(peer -> peer.report.repairs() || !peer.progress().leads());
    return new StateReason.DiskIsNotNamed(inputs.name(), latest.isAbsent(inputs.name()), repairs);
  }
}
