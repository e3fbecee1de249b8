package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.node.config.NodeConfig;
import synod.node.message.MembershipMessage;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.storage.DataDirectory;

/** Tests a real node whose peers are down, with a disk that puts it into each state. */
class MemberStatesIT {
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final byte[] KEY = {1};

  /** A node checks its disk for three election timeouts. */
  private static final String SLOW_CHECK = "synod.timing.election-timeout-max = 1 minute";

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(MemberState.Kind.class)
  void everyRequestGetsAnAnswer(MemberState.Kind kind) throws Exception {
    String settings = kind == MemberState.Kind.CHECKING ? SLOW_CHECK : "";
    try (TestCluster cluster = new TestCluster(directory, 3, settings)) {
      try (DataDirectory data = DataDirectory.open(cluster.dataDirectory("n1"), "synod", "n1")) {
        data.identity().save(record(kind, cluster.config("n1")));
      }
      if (kind == MemberState.Kind.DAMAGED) {
        cluster.expectDamage("n1");
        Files.writeString(
            cluster.dataDirectory("n1").resolve("state/CORRUPT"), "a bit has flipped");
      }
      NodeApi node = cluster.start("n1").api();
      TestCluster.await(() -> cluster.state("n1") == kind, "n1 is " + kind);

      List<CompletionStage<?>> answers = new ArrayList<>();
      for (Operation operation : operations()) {
        answers.add(node.requests().submitAsNode(operation, null, SHORT));
      }
      ChangeRequest change = new ChangeRequest(0, cluster.config("n1").nodes(), SHORT);
      answers.add(ask(node, MembershipMessage.Poll::new));
      answers.add(
          MemberStatesIT.<ChangeResult>ask(
              node, replyTo -> new MembershipMessage.Change(change, replyTo)));

      answers.forEach(answer -> assertThat(answer).succeedsWithin(TestCluster.TIMEOUT));
      assertThat(cluster.state("n1")).isEqualTo(kind);
    }
  }

  private static <T> CompletionStage<T> ask(
      NodeApi node, Function<ActorRef<T>, MembershipMessage> request) {
    return AskPattern.ask(
        TestFacts.actors(node).membership(),
        request::apply,
        TestCluster.TIMEOUT,
        TestFacts.actors(node).system().scheduler());
  }

  private static List<Operation> operations() {
    return List.of(
        new Operation.Write(new Command.Put(KEY, KEY, Command.Condition.NONE, false)),
        new Operation.Write(new Command.Put(KEY, KEY, Command.Condition.NONE, true)),
        new Operation.LinearizableRead(new Query.Get(KEY)),
        new Operation.StaleRead(new Query.Get(KEY), 0),
        new Operation.LinearizableRead(new Query.ListMembers()),
        new Operation.LinearizableRead(new Query.GetHealth()));
  }

  private static NodeRecord record(MemberState.Kind kind, NodeConfig config) {
    Members all = TestMembers.founding(config, "cluster");
    List<Member> nodes = config.nodes();
    Member replica = nodes.get(0).withRoles(Set.of(Role.LEARNER, Role.GATEWAY));
    NodeRecord.Claim claim = new NodeRecord.Claim(TestMembers.founding(config, "other"), true);
    String disk = TestMembers.DISK;
    return switch (kind) {
      case FORMING -> NodeRecord.empty(disk);
      case APPLYING ->
          new NodeRecord(NodeRecord.Stage.EMPTY, disk, "", List.of(), null, null, claim, null);
      case CHECKING, DAMAGED -> formed(all, disk, null, null);
      case VOTING -> formed(members(nodes.subList(0, 1), "n1"), disk, null, null);
      case REPLICATING -> formed(members(List.of(replica, nodes.get(1)), "n2"), disk, null, null);
      case REMOVED -> formed(members(nodes.subList(1, 2), "n2"), disk, null, null);
      case CATCHING_UP -> formed(all, "another disk", null, null);
      case FENCED -> formed(all, disk, claim, null);
      case DIVERGED -> formed(all, disk, null, 1L);
    };
  }

  private static Members members(List<Member> nodes, String voter) {
    return Members.initialMembers(
        "cluster", "", nodes, Quorums.majority(List.of(voter)), Map.of(voter, TestMembers.DISK));
  }

  private static NodeRecord formed(
      Members members, String disk, NodeRecord.Claim claim, Long fork) {
    return new NodeRecord(
        NodeRecord.Stage.FORMED, disk, "", List.of(), members, members, claim, fork);
  }
}
