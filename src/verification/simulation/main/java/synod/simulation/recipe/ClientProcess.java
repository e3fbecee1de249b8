package synod.simulation.recipe;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import synod.client.config.ClientSettings;
import synod.client.internal.Batch;
import synod.client.internal.ClientCore;
import synod.client.thread.Scheduler;
import synod.logging.Log;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.RequestLimits;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.platform.concurrent.Worker;
import synod.simulation.base.Swarm;
import synod.simulation.node.SimNode;
import synod.simulation.node.World;

/**
 * The simulated process of a production client: its clock, threads and connections, in virtual
 * time. The process is subject to pauses, partitions and lost responses, sometimes for longer than
 * a lease's TTL. Its clock runs up to 5% fast or slow, and can jump ahead.
 */
public final class ClientProcess implements Worker, ClientCore.Shell, Scheduler {
  private static final long LONGEST_FAULT = 2_500 * Swarm.MILLI;

  private enum Fault {
    PAUSE,
    PARTITION,
    LOST_ANSWERS,
    CLOCK_JUMP
  }

  private final World sim;
  private final SplittableRandom random;
  private final String name;
  private final RecipeMutant bug;
  private final ClientCore core;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /** The clock rate, in thousandths of real time (1000 means no drift). */
  private final long clockRate;

  private long clockOffset;
  private long pausedUntil;
  private long muteUntil;
  private long deafUntil;

  public ClientProcess(World sim, String name, RecipeMutant bug) {
    this(sim, name, bug, true);
  }

  /** Returns a process that suffers only the faults that a test injects. */
  public static ClientProcess withoutFaults(World sim, String name) {
    return new ClientProcess(sim, name, RecipeMutant.NONE, false);
  }

  private ClientProcess(World sim, String name, RecipeMutant bug, boolean hasFaults) {
    this.sim = sim;
    this.random = sim.random();
    this.name = name;
    this.bug = bug;
    clockRate = random.nextInt(950, 1_051);
    clockOffset = random.nextLong(-1L << 50, 1L << 50);
    ClientSettings.Builder settings =
        ClientSettings.builder()
            .attemptTimeout(Duration.ofMillis(random.nextInt(100, 600)))
            .requestTimeout(Duration.ofMillis(random.nextInt(600, 5_000)));
    sim.nodes().forEach(node -> settings.node(node.name(), node.name(), 8080));
    int first = random.nextInt(sim.nodes().size());
    core =
        new ClientCore(
            settings.build(), first, this::nanoTime, new AtomicLong(), this, Log.silent());
    if (hasFaults) {
      planFault();
    }
  }

  /** Drops all messages from and to this process for a time in nanoseconds. */
  public void disconnect(long lasting) {
    muteUntil = sim.queue().now() + lasting;
    deafUntil = muteUntil;
  }

  RecipeMutant bug() {
    return bug;
  }

  private void planFault() {
    after(random.nextLong(2 * LONGEST_FAULT), this::strike);
  }

  private void strike() {
    if (sim.isHealed()) {
      return;
    }
    Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
    long lasting = random.nextLong(LONGEST_FAULT);
    long end = sim.queue().now() + lasting;
    sim.trace().say("%s strikes %s: %d ms", fault, name, lasting / Swarm.MILLI);
    switch (fault) {
      case PAUSE -> {
        pausedUntil = end;
        clockOffset -= bug == RecipeMutant.PAUSES_NOT_COUNTED ? lasting : 0;
      }
      case PARTITION -> disconnect(lasting);
      case LOST_ANSWERS -> deafUntil = end;
      case CLOCK_JUMP -> clockOffset += lasting;
    }
    planFault();
  }

  /**
   * Whether the process has been running long enough since its last pause for its timers to have
   * fired.
   */
  public boolean isAwake() {
    return sim.queue().now() > pausedUntil + 10 * Swarm.MILLI;
  }

  /**
   * Runs a task after the given delay in nanoseconds. After a pause, threads resume in arbitrary
   * order.
   */
  private void after(long delay, Runnable task) {
    sim.queue().after(delay, () -> whenAwake(task));
  }

  private void whenAwake(Runnable task) {
    long pause = pausedUntil - sim.queue().now();
    if (pause > 0) {
      after(pause + random.nextLong(Swarm.MILLI), task);
    } else {
      task.run();
    }
  }

  @Override
  public long nanoTime() {
    return clockOffset + sim.queue().now() / 1_000 * clockRate;
  }

  @Override
  public Future<?> later(Duration delay, Runnable task) {
    CompletableFuture<Void> timer = new CompletableFuture<>();
    after(
        delay.toNanos() * 1_000 / clockRate + 1_000,
        () -> {
          if (timer.complete(null)) {
            task.run();
          }
        });
    return timer;
  }

  @Override
  public Executor callbacks() {
    return task -> after(random.nextLong(2 * Swarm.MILLI), task);
  }

  @Override
  public void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    after(0, () -> core.submit(bug.sent(operation), timeout, whenDone));
  }

  @Override
  public void await(Operation.StaleRead read, Duration timeout, Consumer<Outcome> whenDone) {
    after(0, () -> core.await(read, timeout, whenDone));
  }

  @Override
  public void close() {
    core.close(() -> stopped.complete(null));
  }

  @Override
  public CompletionStage<?> stopped() {
    return stopped;
  }

  @Override
  public void failedOver(ClientSettings.Failover failover) {}

  @Override
  public void flushSoon() {
    after(0, core::flush);
  }

  @Override
  public void tickSoon() {
    later(ClientCore.TICK, core::tick);
  }

  @Override
  public void send(ClientSettings.Node to, Batch batch, byte[] encoded, Duration useful) {
    List<Request> requests = ClientCodec.decodeRequests(encoded, RequestLimits.DEFAULT);
    Exchange exchange = new Exchange(batch, requests.size());
    later(useful, exchange::end);
    if (sim.queue().now() >= muteUntil) {
      SimNode node = (SimNode) sim.node(to.name());
      sim.network().carryForClient(() -> requests.forEach(request -> exchange.ask(node, request)));
    }
  }

  /** A batch of requests that is awaiting a response. */
  private final class Exchange {
    private final Batch batch;
    private int unanswered;
    private boolean isDone;

    Exchange(Batch batch, int requests) {
      this.batch = batch;
      this.unanswered = requests;
    }

    void ask(SimNode node, Request request) {
      Consumer<Outcome> asker =
          outcome -> {
            Reply reply = new Reply(request.id(), bug.received(outcome));
            sim.network().carryForClient(() -> whenAwake(() -> answered(reply)));
          };
      if (!node.request(withClient(request), asker)) {
        asker.accept(new Outcome.Refused(Reason.UNAVAILABLE, "connection refused"));
      }
    }

    /** Adds the client's name to a request that opens a session, as the HTTP server does. */
    private Request withClient(Request request) {
      if (request.operation() instanceof Operation.Write write
          && write.command() instanceof Command.OpenSession open) {
        Operation named = new Operation.Write(new Command.OpenSession(open.ttlMillis(), name));
        return new Request(request.id(), named, request.session(), request.timeoutMillis());
      }
      return request;
    }

    private void answered(Reply reply) {
      if (!isDone && sim.queue().now() >= deafUntil) {
        core.replies("", ClientCodec.encodeReplies(List.of(reply)));
        if (--unanswered == 0) {
          end();
        }
      }
    }

    void end() {
      if (!isDone) {
        isDone = true;
        core.finished(batch, false, "no answer");
      }
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
