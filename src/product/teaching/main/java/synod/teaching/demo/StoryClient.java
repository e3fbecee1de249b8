package synod.teaching.demo;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.function.Function;
import akka.pattern.StatusReply;
import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import synod.akka.ClientActor;
import synod.checker.history.Bytes;
import synod.checker.history.HistoryWriter;
import synod.checker.history.Invocation;
import synod.checker.history.Invocation.Condition;
import synod.checker.history.ObservedKey;
import synod.checker.history.Response;
import synod.cli.http.HttpNode;
import synod.client.GetResult;
import synod.client.WriteResult;
import synod.client.config.ClientSettings;
import synod.teaching.workload.Acknowledged;

/**
 * The client of the story's first steps. It sends each operation through a {@link ClientActor} to
 * the node that the story names, and records the operation for the verdict. Only one operation may
 * be in flight at a time.
 */
final class StoryClient implements AutoCloseable {
  private static final String PROCESS = "story";

  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "synod-demo",
          ConfigFactory.parseString(
                  """
                  akka { loglevel = OFF, stdout-loglevel = OFF, daemonic = on }
                  akka.serialization.jackson.jackson-modules = []
                  akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                  """)
              .withFallback(ConfigFactory.defaultReference()));

  /** One actor per node, because a client that knows several nodes prefers the leader. */
  private final Map<String, ActorRef<ClientActor.Command>> actors = new HashMap<>();

  private final HistoryWriter history;
  private final Acknowledged acknowledged;
  private final Duration timeout;

  /**
   * Starts the actors.
   *
   * @param timeout the time after which an operation fails
   */
  StoryClient(
      List<? extends HttpNode> nodes,
      HistoryWriter history,
      Acknowledged acknowledged,
      Duration timeout) {
    this.history = history;
    this.acknowledged = acknowledged;
    this.timeout = timeout;
    for (HttpNode node : nodes) {
      URI url = URI.create(node.url());
      ClientSettings settings =
          ClientSettings.builder()
              .node(node.name(), url.getHost(), url.getPort())
              .requestTimeout(timeout)
              // There is no other node to try, and a second attempt would take a second slot.
              .attemptTimeout(timeout)
              .build();
      actors.put(
          node.name(),
          system.systemActorOf(ClientActor.create(settings), node.name(), Props.empty()));
    }
  }

  CompletableFuture<WriteResult> put(String node, String key, String value) {
    return write(
        node,
        new Invocation.Put(Bytes.utf8(key), Bytes.utf8(value), Condition.NONE),
        replyTo -> new ClientActor.Put(key, value, replyTo));
  }

  CompletableFuture<WriteResult> delete(String node, String key) {
    return write(
        node,
        new Invocation.Delete(Bytes.utf8(key), Condition.NONE),
        replyTo -> new ClientActor.Delete(key, replyTo));
  }

  CompletableFuture<GetResult> get(String node, String key) {
    long id = history.invoke(PROCESS, node, new Invocation.Get(Bytes.utf8(key)));
    return this.<GetResult>ask(node, replyTo -> new ClientActor.Get(key, replyTo))
        .thenApply(
            result -> {
              ObservedKey seen =
                  result
                      .text()
                      .map(text -> new ObservedKey(Bytes.utf8(text), result.modRevision()))
                      .orElse(ObservedKey.ABSENT);
              history.complete(id, new Response.Read(seen, result.revision()));
              return result;
            });
  }

  private CompletableFuture<WriteResult> write(
      String node,
      Invocation write,
      Function<ActorRef<StatusReply<WriteResult>>, ClientActor.Command> message) {
    long id = history.invoke(PROCESS, node, write);
    return ask(node, message)
        .thenApply(
            result -> {
              if (result.isApplied()) {
                history.complete(id, new Response.Applied(result.revision()));
                acknowledged.add(result.revision(), write);
              } else {
                history.complete(id, new Response.NotFound());
              }
              return result;
            });
  }

  private <T> CompletableFuture<T> ask(
      String node, Function<ActorRef<StatusReply<T>>, ClientActor.Command> message) {
    // The actor always replies by the operation's deadline, which comes first.
    return AskPattern.askWithStatus(
            actors.get(node), message, timeout.multipliedBy(2), system.scheduler())
        .toCompletableFuture();
  }

  @Override
  public void close() {
    system.terminate();
  }
}
