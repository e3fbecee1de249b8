package synod.benchmarks.fleet;

import static java.util.concurrent.TimeUnit.SECONDS;
import static synod.benchmarks.report.Figure.MEBIBYTE;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.util.concurrent.ImmediateExecutor;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import synod.benchmarks.cluster.EtcdDriver;
import synod.benchmarks.cluster.Processes;
import synod.benchmarks.cluster.Retry;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.load.LostException;
import synod.benchmarks.report.Figure;
import synod.benchmarks.report.FigureReport;
import synod.cli.io.CancellableWaits;
import synod.platform.concurrent.Causes;
import synod.store.log.LogClock;

/**
 * Connects a fleet of {@link FleetAgent}s to one follower, kills and restarts that member, and
 * measures how the fleet recovers. The leader stays up, because a new leader would extend every
 * lease. In a rolling restart it goes last, for the same reason. A refused agent or a lost lease is
 * a result, and does not fail the run.
 *
 * @param name the name of the target
 * @param servers a running cluster of at least three nodes
 */
public record FleetRun(String name, Servers servers, Plan plan, FigureReport report) {
  private static final String PREFIX = "/fleet/agents/";
  private static final String PREFIX_END = "/fleet/agents0";
  private static final Duration POLL = Duration.ofMillis(50);
  private static final long CALL_SECONDS = 30;

  /** Time limit for the recovery. Abandoned leases have expired by then. */
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  /** The longest TTL whose lease expires within the time limit, even if log time runs slowly. */
  public static final Duration TTL_MAX = TIMEOUT.dividedBy(LogClock.SLOWDOWN);

  /**
   * The shape of a fleet.
   *
   * @param rate the number of agents that start per second
   * @param oneAddress whether the agents share a source address, as they do behind NAT
   * @param isRolling whether the agents know all members, and all members restart in turn
   * @param isGraceful whether a member is shut down instead of killed
   */
  public record Plan(
      int agents,
      int rate,
      boolean oneAddress,
      Duration ttl,
      boolean isRolling,
      boolean isGraceful) {}

  /**
   * Runs the scenario once, and adds its figures to the report.
   *
   * @throws synod.cli.io.CommandFailedException if a server exits, or the leader stops serving
   */
  public void run() {
    Member leader = servers.leader();
    List<Member> all = new ArrayList<>(servers.without(leader));
    all.add(leader);
    Member member = all.get(0);
    List<Member> used = plan.isRolling() ? all : List.of(member);
    List<FleetAgent> started = new ArrayList<>();
    try {
      double cpu = Processes.cpuNanos(pid(member));
      List<FleetAgent> registered = register(used, started);
      add(
          Map.of(
              Figure.REGISTERED,
              (double) registered.size(),
              Figure.REGISTRATION_CPU,
              (Processes.cpuNanos(pid(member)) - cpu) / 1e9));
      servers.requireRunning();
      if (!registered.isEmpty()) {
        Map<Figure, Double> worst = new EnumMap<>(Figure.class);
        for (Member next : used) {
          ManagedChannel operator = EtcdDriver.connect(next.equals(leader) ? member : leader);
          try {
            restart(next, registered, operator)
                .forEach(
                    (figure, value) ->
                        worst.merge(
                            figure, value, figure == Figure.RESUMED ? Math::min : Math::max));
          } finally {
            operator.shutdownNow();
          }
        }
        add(worst);
      }
    } catch (StatusRuntimeException e) {
      throw new LostException("a request to a running member failed: " + e.getMessage());
    } finally {
      started.forEach(FleetAgent::close);
    }
  }

  /** Starts all agents, adds them to {@code started}, and returns the agents that registered. */
  private List<FleetAgent> register(List<Member> members, List<FleetAgent> started) {
    List<CompletableFuture<Void>> outcomes = new ArrayList<>();
    List<SslContext> identities = members.get(0).security().distinctClients(plan.agents());
    long start = System.nanoTime();
    for (int i = 0; i < plan.agents(); i++) {
      long due = start + SECONDS.toNanos(i) / plan.rate();
      CancellableWaits.pause(Duration.ofNanos(Math.max(0, due - System.nanoTime())));
      NettyChannelBuilder channel = channel(members, i);
      if (!identities.isEmpty()) {
        channel.sslContext(identities.get(i));
      }
      FleetAgent agent =
          new FleetAgent(channel.build(), ByteString.copyFromUtf8(PREFIX + i), plan.ttl());
      started.add(agent);
      outcomes.add(agent.register());
    }
    while (!outcomes.stream().allMatch(CompletableFuture::isDone)) {
      CancellableWaits.pause(POLL);
    }
    List<FleetAgent> registered = new ArrayList<>();
    String reason = null;
    for (int i = 0; i < plan.agents(); i++) {
      try {
        outcomes.get(i).join();
        registered.add(started.get(i));
      } catch (CompletionException e) {
        reason = reason == null ? Causes.message(e.getCause()) : reason;
      }
    }
    if (reason != null) {
      report.note(name + ": the first agent that did not register failed with: " + reason);
    }
    return registered;
  }

  private NettyChannelBuilder channel(List<Member> members, int agent) {
    List<Member> order = new ArrayList<>(members);
    Collections.shuffle(order);
    // By default, gRPC starts a thread for each TLS handshake that is in progress.
    NettyChannelBuilder channel =
        EtcdDriver.channel(order).offloadExecutor(ImmediateExecutor.INSTANCE);
    if (!plan.oneAddress()) {
      String address = "127.1." + agent / 250 + "." + (1 + agent % 250);
      channel.localSocketPicker(
          new NettyChannelBuilder.LocalSocketPicker() {
            @Override
            public SocketAddress createSocketAddress(SocketAddress server, Attributes attributes) {
              return new InetSocketAddress(address, 0);
            }
          });
    }
    return channel;
  }

  private Map<Figure, Double> restart(
      Member member, List<FleetAgent> agents, ManagedChannel operator) {
    double peak = Processes.peakResidentBytes(pid(member));
    if (plan.isGraceful()) {
      servers.stop(member);
    } else {
      servers.kill(member);
    }
    long killed = System.nanoTime();
    // No agent is connected to this member now, so only a resumed watch can deliver this change.
    PutRequest put = PutRequest.newBuilder().setKey(FleetAgent.CONFIGURATION).build();
    long change = Retry.until(TIMEOUT, "no leader takes over", () -> revisionOf(put, operator));
    servers.launch();
    long resumed = await(agents, agent -> agent.hasSeen(change), killed);
    double seconds = resumed == agents.size() ? (System.nanoTime() - killed) / 1e9 : Double.NaN;
    // In a rolling restart, the agents can resume elsewhere before this member has begun to run.
    servers.start();
    double cpu = Processes.cpuNanos(pid(member));
    await(agents, agent -> agent.isLeaseSettledSince(killed), killed);
    servers.recover();
    peak = Math.max(peak, Processes.peakResidentBytes(pid(member)));
    return Map.of(
        Figure.RESUMED,
        (double) resumed,
        Figure.RESUME_TIME,
        seconds,
        Figure.LOST_LEASES,
        (double) lostLeases(agents, operator),
        Figure.RESTART_CPU,
        cpu / 1e9,
        Figure.PEAK_RESIDENT,
        peak / MEBIBYTE);
  }

  /** Waits until all agents meet a condition or the time is up, and returns how many meet it. */
  private long await(List<FleetAgent> agents, Predicate<FleetAgent> condition, long killed) {
    Duration left = TIMEOUT.minusNanos(System.nanoTime() - killed);
    CancellableWaits.until(
        left,
        POLL,
        () -> {
          boolean isMet = agents.stream().allMatch(condition);
          if (!isMet) {
            servers.requireRunning();
          }
          return isMet;
        });
    return agents.stream().filter(condition).count();
  }

  private static long lostLeases(List<FleetAgent> agents, ManagedChannel operator) {
    RangeRequest.Builder all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(PREFIX))
            .setRangeEnd(ByteString.copyFromUtf8(PREFIX_END));
    Set<ByteString> keys =
        store(operator).range(all.build()).getKvsList().stream()
            .map(KeyValue::getKey)
            .collect(Collectors.toSet());
    return agents.stream()
        .filter(each -> each.hasLostLease() || !keys.contains(each.key()))
        .count();
  }

  private static KVGrpc.KVBlockingStub store(ManagedChannel operator) {
    return KVGrpc.newBlockingStub(operator).withDeadlineAfter(CALL_SECONDS, SECONDS);
  }

  /** Returns the current process of a member; empty if it isn't running. */
  private List<Long> pid(Member member) {
    return servers.members().stream()
        .filter(each -> each.name().equals(member.name()))
        .flatMap(each -> each.pid().stream().boxed())
        .toList();
  }

  private void add(Map<Figure, Double> figures) {
    report.add(plan.agents() + " agents", name, figures);
  }

  /** Returns null if the put was lost together with the leader. */
  private static Long revisionOf(PutRequest put, ManagedChannel operator) {
    try {
      return store(operator).put(put).getHeader().getRevision();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNAVAILABLE) {
        return null;
      }
      throw e;
    }
  }
}
