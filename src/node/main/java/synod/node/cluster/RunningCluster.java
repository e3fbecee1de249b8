package synod.node.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import synod.node.config.Addresses;
import synod.node.config.ConfigReader;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.config.StartException;
import synod.node.message.CborSerializable;
import synod.node.message.MembersMessage;
import synod.node.runtime.AkkaRemoting;
import synod.wire.NodeLoop;
import synod.wire.PeerPort;

/**
 * The description of a running cluster that its members give to a newly added node at its first
 * start.
 *
 * @param joins the value of {@code synod.cluster.joins} for a new node
 */
public record RunningCluster(String joins, List<Member> members) implements CborSerializable {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(1);

  /** The maximum time that any member takes to learn of a membership change. */
  private static final Duration NEWS_WITHIN = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofMillis(100);

  /**
   * @param akkaPort the member's peer port
   */
  public record Member(String name, String host, int akkaPort, boolean hasVote) {}

  static RunningCluster of(NodeConfig config, Members members) {
    return new RunningCluster(
        config.fingerprint(),
        members.nodes().stream()
            .map(
                node ->
                    new Member(
                        node.name(),
                        node.host(),
                        node.akkaPort(),
                        members.quorums().acceptors().contains(node.name())))
            .toList());
  }

  /**
   * Queries the members in turn until one gives an acceptable answer. Blocks, and keeps the new
   * node's peer port bound during the call.
   *
   * @param config the new node's configuration
   * @param akka the complete configuration of the node's actor system, from {@link ConfigReader}
   * @param addresses the members' addresses, each as {@code HOST:PORT}
   * @return the acceptable answer, or the last answer on timeout; empty if no member answered
   * @throws StartException if the port can't be bound
   */
  public static Optional<RunningCluster> find(
      NodeConfig config,
      Config akka,
      List<String> addresses,
      Predicate<RunningCluster> isWanted,
      Duration timeout) {
    Addresses.check(config, false);
    NodeLoop loop = new NodeLoop("synod-join");
    PeerPort port = new PeerPort(loop, config.security().tls().map(tls -> tls));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            config.clusterName(),
            akka.withValue("akka.cluster.seed-nodes", ConfigValueFactory.fromIterable(List.of())));
    try {
      AkkaRemoting.share(port, system);
      AkkaRemoting.listen(port, config, Channel::close);
      long deadline = System.nanoTime() + timeout.toNanos();
      Optional<RunningCluster> last = Optional.empty();
      while (System.nanoTime() - deadline < 0) {
        for (String address : addresses) {
          Optional<RunningCluster> answer = ask(system, config.clusterName(), address);
          if (answer.filter(isWanted).isPresent()) {
            return answer;
          }
          if (answer.isPresent() && last.isEmpty()) {
            deadline = Math.min(deadline, System.nanoTime() + NEWS_WITHIN.toNanos());
          }
          last = answer.isPresent() ? answer : last;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
      return last;
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
      loop.stop();
      loop.terminationFuture().awaitUninterruptibly();
    }
  }

  private static Optional<RunningCluster> ask(
      ActorSystem<?> system, String clusterName, String address) {
    ActorRefResolver resolver = ActorRefResolver.get(system);
    ActorRef<CborSerializable> there =
        resolver.resolveActorRef(
            "akka://" + clusterName + "@" + address + "/system/" + ReconfigurationActor.NAME);
    try {
      return Optional.of(
          AskPattern.<CborSerializable, RunningCluster>ask(
                  there,
                  replyTo -> new MembersMessage.Introduce(resolver.toSerializationFormat(replyTo)),
                  ANSWER_WITHIN,
                  system.scheduler())
              .toCompletableFuture()
              .join());
    } catch (CompletionException e) {
      return Optional.empty();
    }
  }
}
