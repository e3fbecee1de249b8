package synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import synod.client.config.ClientSettings;
import synod.client.internal.Batch;
import synod.client.internal.ClientCore;
import synod.logging.Log;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Command.Condition;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;

/** Simulates gateways, connections and the clock for a client that first connects to n1. */
public final class FakeCluster implements ClientCore.Shell {
  /** The session TTL that the client's keep-alives assume. */
  public static final Duration TTL = Duration.ofSeconds(60);

  public final List<ClientSettings.Failover> failovers = new ArrayList<>();
  private final Map<String, Deque<Message>> received = new HashMap<>();
  private ClientCore core;
  private Duration keepAliveInterval;
  private long nanos;
  private long keepAliveAt;
  private boolean flushing;
  private boolean ticking;
  private long sessions;

  /** The leader that the gateways report with every reply. */
  public String leader = "";

  /** A message received by a gateway. */
  public record Message(Batch batch, List<Request> requests) {
    public Request only() {
      assertThat(requests).hasSize(1);
      return requests.get(0);
    }
  }

  public void client(UnaryOperator<ClientSettings.Builder> change, String... nodes) {
    ClientSettings.Builder builder = ClientSettings.builder().sessionTtl(TTL);
    for (String node : nodes) {
      received.put(node, new ArrayDeque<>());
      builder.node(node, "127.0.0.1", 8081);
    }
    ClientSettings settings = change.apply(builder).build();
    core = new ClientCore(settings, 0, () -> nanos, new AtomicLong(), this, Log.of(getClass()));
    keepAliveInterval = ClientCore.keepAliveInterval(settings);
    keepAliveAt = keepAliveInterval.toNanos();
  }

  public void client(String... nodes) {
    client(builder -> builder, nodes);
  }

  /** Submits several operations at once, before the client can process any of them. */
  public void submit(List<Operation> operations, Duration timeout, Consumer<Outcome> whenDone) {
    operations.forEach(operation -> core.submit(operation, timeout, whenDone));
    runUntilIdle();
  }

  public void close(Runnable whenDone) {
    core.close(whenDone);
    runUntilIdle();
  }

  private void runUntilIdle() {
    while (flushing) {
      flushing = false;
      core.flush();
    }
  }

  /** Advances the clock, then runs the timers that are due. */
  public void pass(Duration duration) {
    nanos += duration.toNanos();
    if (ticking) {
      ticking = false;
      core.tick();
      runUntilIdle();
    }
    if (nanos >= keepAliveAt) {
      keepAliveAt = nanos + keepAliveInterval.toNanos();
      core.keepAlive();
      runUntilIdle();
    }
  }

  @Override
  public void send(ClientSettings.Node node, Batch batch, byte[] requests, Duration useful) {
    received
        .get(node.name())
        .add(new Message(batch, ClientCodec.decodeRequests(requests, RequestLimits.DEFAULT)));
  }

  @Override
  public void flushSoon() {
    flushing = true;
  }

  @Override
  public void tickSoon() {
    ticking = true;
  }

  @Override
  public void failedOver(ClientSettings.Failover failover) {
    failovers.add(failover);
  }

  /** Returns the next message that the client sent to a node. */
  public Message receive(String node) {
    assertThat(received.get(node)).as("messages to " + node).isNotEmpty();
    return received.get(node).remove();
  }

  public void expectNothing(String node) {
    assertThat(received.get(node)).as("messages to " + node).isEmpty();
  }

  public void reply(Reply... replies) {
    answer(ClientCodec.encodeReplies(List.of(replies)));
  }

  public void answer(byte[] replies) {
    core.replies(leader, replies);
    runUntilIdle();
  }

  /** Ends the connection that carried this message. */
  public void fail(Message message, boolean isRefused) {
    core.finished(message.batch(), isRefused, "for a test");
    runUntilIdle();
  }

  /** Responds to the open-session request that the client sent to the given node. */
  public SessionId openSession(String node) {
    Request open = receive(node).only();
    assertThat(open.operation())
        .isEqualTo(new Operation.Write(new Command.OpenSession(TTL.toMillis())));
    assertThat(open.session()).isNull();
    SessionId session = new SessionId(10 + ++sessions, 0);
    reply(written(open, new Result.SessionOpened(session, TTL.toMillis())));
    return session;
  }

  public static Reply applied(Request request, long revision) {
    return new Reply(
        request.id(), new Outcome.Written(new Result.Applied(revision, 1, null), revision));
  }

  public static Reply written(Request request, Result result) {
    return new Reply(request.id(), new Outcome.Written(result, 1));
  }

  public static Reply refused(Request request, Reason reason) {
    return new Reply(request.id(), new Outcome.Refused(reason, "for a test"));
  }

  public static Operation put(String key) {
    return put(key, 1);
  }

  public static Operation put(String key, int valueBytes) {
    return new Operation.Write(
        new Command.Put(bytes(key), new byte[valueBytes], Condition.NONE, false));
  }

  public static Operation get(String key) {
    return new Operation.LinearizableRead(new Query.Get(bytes(key)));
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
