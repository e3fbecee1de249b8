package synod.admin.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import synod.access.members.EtcdMembers;
import synod.access.read.CompactRevision;
import synod.access.serving.SharedResources;
import synod.admin.backup.Backups;
import synod.api.etcd.kv.Compactor;
import synod.api.etcd.kv.FoundRange;
import synod.api.etcd.kv.KvService;
import synod.api.etcd.kv.MemberIds;
import synod.api.etcd.kv.ViewResponses;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.Method.ReservedResponse;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.AlarmMember;
import synod.etcd.messages.AlarmRequest;
import synod.etcd.messages.AlarmResponse;
import synod.etcd.messages.AlarmType;
import synod.etcd.messages.CompactionRequest;
import synod.etcd.messages.CompactionResponse;
import synod.etcd.messages.DefragmentRequest;
import synod.etcd.messages.DefragmentResponse;
import synod.etcd.messages.HashKVRequest;
import synod.etcd.messages.HashKVResponse;
import synod.etcd.messages.HashRequest;
import synod.etcd.messages.HashResponse;
import synod.etcd.messages.MoveLeaderRequest;
import synod.etcd.messages.MoveLeaderResponse;
import synod.etcd.messages.SnapshotRequest;
import synod.etcd.messages.SnapshotResponse;
import synod.etcd.messages.StatusRequest;
import synod.etcd.messages.StatusResponse;
import synod.model.KeyRange;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.request.Operation;
import synod.node.NodeApi;
import synod.node.admin.LeaderTransfer;
import synod.node.advice.MemberAdvice;
import synod.node.config.NodeConfig;
import synod.node.health.NotReadyReasons;
import synod.node.state.NodeSummary;

/** The Maintenance service, used by operators and monitoring tools. Confined to the event loop. */
public final class MaintenanceService {
  /** The compact revision that etcd reports with a hash before the first compaction. */
  private static final long NEVER_COMPACTED = -1;

  private final SharedResources resources;
  private final Backups backups;
  private final NodeApi nodeApi;

  private final Compactor compactor;
  private final ViewResponses views;
  private final MemberIds ids;

  public MaintenanceService(
      SharedResources resources, KvService keys, ViewResponses views, MemberIds ids) {
    compactor = new Compactor(resources, keys, ids);
    this.nodeApi = resources.nodeApi();
    this.resources = resources;
    backups = new Backups(resources);
    this.views = views;
    this.ids = ids;
  }

  /** The version of the cluster and its storage, in which etcd always sets the patch level to 0. */
  public static String clusterVersion(NodeConfig config) {
    return config.etcdVersion().replaceFirst("[0-9]+$", "0");
  }

  public CompletionStage<StatusResponse> status(StatusRequest request, RpcResponder<?> call) {
    NodeSummary view = nodeApi.monitor().summary();
    long bytes = nodeApi.monitor().replica().dataBytes();
    return completedFuture(
        StatusResponse.newBuilder()
            .setHeader(ids.header(view.revision()))
            .setVersion(nodeApi.config().etcdVersion())
            .setStorageVersion(clusterVersion(nodeApi.config()))
            .setDbSize(bytes)
            .setDbSizeInUse(bytes)
            .setDbSizeQuota(
                nodeApi.monitor().effectiveQuota(nodeApi.config().limits().quotaBytes()))
            .setLeader(
                view.leadership().isHeard()
                    ? EtcdMembers.id(nodeApi.monitor().members(), view.leader().proposer())
                    : 0)
            .setIsLearner(EtcdMembers.isLearner(nodeApi))
            .setRaftTerm(ids.term())
            .setRaftIndex(view.progress().chosenSlot())
            .setRaftAppliedIndex(view.appliedSlot())
            .addAllErrors(errors(view))
            .build());
  }

  private List<String> errors(NodeSummary view) {
    List<String> errors = new ArrayList<>();
    for (String node : nodeApi.monitor().admission().overQuota()) {
      errors.add(
          "memberID:" + EtcdMembers.id(nodeApi.monitor().members(), node) + " alarm:NOSPACE ");
    }
    if (!view.leadership().isHeard()) {
      errors.add(EtcdError.NO_LEADER.getMessage());
    }
    if (!view.live()) {
      NotReadyReasons.failure(view).ifPresent(errors::add);
    } else if (!view.membership().kind().isSettled()) {
      MemberAdvice.problem(view.membership()).ifPresent(errors::add);
    }
    return errors;
  }

  /**
   * Lists or disarms alarms. An alarm clears itself once space is available, so disarming only
   * waits for that to happen, and then lists the alarms that have cleared.
   */
  public CompletionStage<AlarmResponse> alarm(AlarmRequest request, RpcResponder<?> call) {
    if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
      throw new EtcdError(EtcdError.Code.UNIMPLEMENTED, "alarms cannot be activated manually");
    }
    if (request.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED) {
      throw EtcdError.of(EtcdError.Code.INVALID_ARGUMENT, "unknown action of an alarm request");
    }
    if (request.getAlarm() != AlarmType.NONE && request.getAlarm() != AlarmType.NOSPACE) {
      return completedFuture(alarms(List.of())); // No other type of alarm is ever raised.
    }
    List<String> raised = List.copyOf(nodeApi.monitor().admission().overQuota());
    if (request.getAction() == AlarmRequest.AlarmAction.GET) {
      // As in etcd, this needs a leader. "etcdctl endpoint health" has no other call that does.
      return resources
          .readiness()
          .awaitLeader()
          .thenApplyAsync(
              whyNoLeader -> {
                if (whyNoLeader.isPresent()) {
                  throw EtcdError.NO_LEADER;
                }
                return alarms(raised);
              },
              resources.loop());
    }
    return SpaceReclaimWaiter.await(resources, call)
        .thenApply(
            freed ->
                alarms(
                    raised.stream()
                        .filter(node -> !nodeApi.monitor().admission().overQuota().contains(node))
                        .toList()));
  }

  private AlarmResponse alarms(List<String> nodes) {
    AlarmResponse.Builder answer = AlarmResponse.newBuilder().setHeader(ids.header());
    for (String node : nodes) {
      answer.addAlarms(
          AlarmMember.newBuilder()
              .setMemberID(EtcdMembers.id(nodeApi.monitor().members(), node))
              .setAlarm(AlarmType.NOSPACE));
    }
    return answer.build();
  }

  /**
   * Frees the space of all compacted data on this node, while the node keeps serving. It fails if
   * that is impossible, or if the disk stays nearly full.
   */
  public CompletionStage<DefragmentResponse> defragment(
      DefragmentRequest request, RpcResponder<?> call) {
    return SpaceReclaimWaiter.await(resources, call)
        .thenCompose(swept -> SpaceReclaimWaiter.awaitDisk(resources, call))
        .thenApply(freed -> DefragmentResponse.newBuilder().setHeader(ids.header(0)).build());
  }

  /** Compacts the history. A physical compaction also waits until the history is deleted. */
  public CompletionStage<CompactionResponse> compact(
      CompactionRequest request, RpcResponder<?> call) {
    CompletionStage<CompactionResponse> compacted = compactor.compact(request, call);
    return request.getPhysical()
        ? compacted.thenCompose(
            done -> SpaceReclaimWaiter.awaitOwn(resources, call).thenApply(freed -> done))
        : compacted;
  }

  public CallHandler<SnapshotRequest> snapshot(RpcResponder<SnapshotResponse> call) {
    return new SnapshotCall(resources, backups, ids, call);
  }

  public CompletionStage<HashResponse> hash(HashRequest request, RpcResponder<?> call) {
    return hashAt(HashKVRequest.getDefaultInstance(), call)
        .thenApply(
            answer ->
                HashResponse.newBuilder()
                    .setHeader(answer.getHeader())
                    .setHash(answer.getHash())
                    .build());
  }

  /** Computes a hash of all keys at a revision. The hash is the same on every node. */
  public CompletionStage<HashKVResponse> hashAt(HashKVRequest request, RpcResponder<?> call) {
    long revision = request.getRevision() <= 0 ? Query.Range.LATEST : request.getRevision();
    Query.Range all = new Query.Range(Selection.all(KeyRange.ALL), revision);
    return views
        .collect(
            new Operation.StaleRead(all, 0),
            call,
            view ->
                new KeyHash(
                    FoundRange.requested(view.keys(), all),
                    HashKVResponse.newBuilder()
                        .setHeader(ids.header(view.revision()))
                        .setHashRevision(revision > 0 ? revision : view.revision())
                        .setCompactRevision(
                            view.compactedThrough() == 0
                                ? NEVER_COMPACTED
                                : CompactRevision.of(view.compactedThrough()))))
        .thenApply(ReservedResponse::release);
  }

  private MoveLeaderResponse answer(LeaderTransfer.Result result) {
    return switch (result) {
      case MOVED, LED_ALREADY -> MoveLeaderResponse.newBuilder().setHeader(ids.header()).build();
      case NO_LEADER -> throw EtcdError.NO_LEADER;
      case NOT_IN_TIME -> throw EtcdError.TIMED_OUT;
    };
  }

  public CompletionStage<MoveLeaderResponse> moveLeader(
      MoveLeaderRequest request, RpcResponder<?> call) {
    if (!nodeApi.monitor().summary().leading()) {
      throw EtcdError.NOT_LEADER;
    }
    String target =
        nodeApi.monitor().members().configuration().proposers().stream()
            .filter(
                node -> EtcdMembers.id(nodeApi.monitor().members(), node) == request.getTargetID())
            .findFirst()
            .orElseThrow(() -> EtcdError.BAD_LEADER);
    return nodeApi
        .admin()
        .moveLeader(target, call.timeout())
        .thenApplyAsync(moved -> answer(moved.result()), resources.loop());
  }
}
