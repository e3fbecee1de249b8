package synod.teaching.demo;

import static synod.teaching.demo.Narrator.names;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import synod.checker.Verdict;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.client.WriteResult;
import synod.client.access.InternalClient;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.teaching.demo.Screen.Tone;
import synod.teaching.workload.DiskAudit;
import synod.teaching.workload.NodeStatuses;
import synod.teaching.workload.RunReport;

/**
 * Steps 2 to 7 of the demo, and the end of step 1, on a cluster that has started. Each step causes
 * failures, waits until the nodes' events show the intended outcome, and only then says why that
 * outcome was safe. A step throws a {@link CommandFailedException} if its outcome does not occur.
 * The steps must run in order, on one thread.
 */
final class Story implements AutoCloseable {
  /** How long step 4 watches the waiting write; the leader waits longer before it steps down. */
  private static final Duration WAIT = Duration.ofMillis(400);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private record Capital(String country, String city) {
    String key() {
      return "capital/" + country;
    }

    String put() {
      return "PUT " + key() + " = " + city;
    }
  }

  private static final List<Capital> SAMPLES =
      List.of(
          new Capital("chile", "Santiago"),
          new Capital("egypt", "Cairo"),
          new Capital("ghana", "Accra"),
          new Capital("japan", "Tokyo"),
          new Capital("nepal", "Kathmandu"));

  /** The writes with which step 5 can try again if an unplanned election gets in its way. */
  private static final List<Capital> INTERRUPTED =
      List.of(
          new Capital("peru", "Lima"), new Capital("fiji", "Suva"), new Capital("togo", "Lome"));

  private final LocalCluster cluster;
  private final List<String> nodes;
  private final Quorums quorums;
  private final Screen screen;
  private final Stage stage;
  private final Narrator narrator;
  private final DemoRun run;
  private final StoryClient client;
  private final AkkaStory akka;

  /** The acceptors whose votes were counted for the latest write. */
  private Set<String> lastVoters = Set.of();

  private int writes;

  Story(LocalCluster cluster, Stage stage, DemoRun run, Quorums quorums, Screen screen) {
    this.cluster = cluster;
    this.nodes = cluster.nodes().stream().map(LocalNode::name).toList();
    this.quorums = quorums;
    this.screen = screen;
    this.stage = stage;
    this.narrator = stage.narrator();
    this.run = run;
    this.akka = new AkkaStory(cluster.nodes(), stage);
    this.client =
        new StoryClient(cluster.nodes(), run.history(), run.acknowledged(), Stage.TIMEOUT);
  }

  void firstElection() throws IOException {
    stage.await("all acceptors", () -> narrator.upAcceptors().size() == nodes.size());
    Ballot ballot = awaitLeader();
    reason(
        "no earlier leader can get a value chosen any more. A quorum has promised to reject every ballot below %s. That promise covers all open slots, so %s needs only phase 2 for each write.",
        ballot, ballot.proposer());
    akka.join();
  }

  void ordinaryOperations() {
    long slot = 0;
    for (Map.Entry<String, String> capital : DemoClient.CAPITALS.entrySet()) {
      Capital next = new Capital(capital.getKey(), capital.getValue());
      slot =
          InternalClient.slot(
              stage.result(next.put(), client.put(nextNode(), next.key(), next.city())));
    }
    say(
        "The client actor pre-populates %d capitals; with internal commands, they fill the log to slot %d",
        DemoClient.CAPITALS.size(), slot);
    writes = 0;
    SAMPLES.forEach(this::put);
    // Read and delete each key at other replicas than the one that received its PUT.
    for (int i = 0; i < SAMPLES.size(); i++) {
      get(node(i + 1), SAMPLES.get(i));
    }
    for (int i = 0; i < SAMPLES.size(); i++) {
      String key = SAMPLES.get(i).key();
      written("DELETE " + key, node(i + 2), client.delete(node(i + 2), key));
    }
    reason(
        "the client gets its answer only after %d acceptors have the write on disk. A GET waits until its node has applied every write that was acknowledged before the GET began.",
        quorums.phase2());
  }

  void minorityStops() {
    String first = stopVoter();
    put(new Capital("cuba", "Havana"));
    if (DemoChaos.tolerable(quorums) > 1) {
      stopDownTo(quorums.phase2());
      put(new Capital("mali", "Bamako"));
    }
    stage.restart(first, Role.ACCEPTOR);
    // With one more acceptor down, the next write needs the vote of the restarted acceptor.
    stopVoter();
    put(new Capital("oman", "Muscat"));
    reason(
        "the remaining acceptors were still a quorum. Any later quorum includes one of them, so a later leader will find the write. A restarted acceptor reads its promise and its votes from disk.");
  }

  void majorityStops() {
    stopDownTo(quorums.phase2() - 1);
    Capital capital = new Capital("iran", "Tehran");
    CompletableFuture<WriteResult> write = send(capital, nextNode());
    stage.await(
        "the votes of the remaining acceptors",
        () ->
            narrator.followedVoters().containsAll(narrator.upAcceptors())
                || narrator.leader().isEmpty());
    stage.catchUp(Observed.now() + WAIT.toNanos() / 1_000);
    if (write.isDone()) {
      stage.result(capital.put(), write);
      throw new CommandFailedException("the write completed although it should have no quorum");
    }
    narrator.say(
        Tone.FAILURE,
        "The client is still waiting: the write has %d of the %d votes that it needs"
            .formatted(narrator.followedVoters().size(), quorums.phase2()));
    List<String> down =
        nodes.stream().filter(node -> narrator.isStopped(node, Role.ACCEPTOR)).toList();
    stage.restart(down.get(0), Role.ACCEPTOR);
    completed(capital, write);
    down.forEach(node -> stage.restart(node, Role.ACCEPTOR));
    reason(
        "the leader waited. It cannot get a value chosen without a quorum, so the client got no answer until enough acceptors were back.");
  }

  void leaderStops() {
    for (Capital capital : INTERRUPTED) {
      stage.await(
          "a leader",
          () ->
              narrator
                  .leader()
                  .map(Ballot::proposer)
                  .filter(stage::stopAfterProposing)
                  .isPresent());
      // A follower that waits for a write may count the votes itself, and then needs no new leader.
      completed(capital, send(capital, narrator.leader().orElseThrow().proposer()));
      nodes.forEach(node -> stage.restart(node, Role.PROPOSER));
      Optional<Entry> vote = narrator.proposedAgain();
      if (vote.isPresent()) {
        reason(
            "the new leader first asked a quorum for its votes. If a value is chosen, every quorum contains a vote for it. The leader found the vote at %s, so it proposed the same value again in slot %d.",
            vote.get().ballot(), vote.get().slot());
        return;
      }
      say("No new leader had to propose this write again, so the step is repeated");
    }
    throw new CommandFailedException(
        "none of " + INTERRUPTED.size() + " writes was in flight when the leader stopped");
  }

  void randomFailures(DemoOptions options) throws IOException, InterruptedException {
    client.close();
    stage.catchUp(Observed.now());
    stage.endNarration();
    long from = Observed.now();
    run.load(statuses -> stage.observe());
    long to = Observed.now();
    stage.catchUp(to);
    Timeline timeline = stage.timeline();
    say(
        "%s sent %,d operations while chaos stopped roles %s (seed %d)",
        Text.count(options.clients(), "client"),
        run.operations(),
        Text.count(timeline.stopsSince(from), "time"),
        options.seed());
    timeline.lines(from, to).forEach(line -> screen.line(Tone.PLAIN, line));
    reason(
        "a failure can delay a write, but cannot change a chosen value. The nodes followed the same rules through %s and %s.",
        Text.count(timeline.slotsSince(from), "chosen slot"),
        Text.count(timeline.electionsSince(from), "election"));
  }

  void verdict() throws IOException {
    screen.status("  reading every key at every node, then stopping the nodes");
    run.readEverywhere(statuses -> statuses.atRest(nodes.size()));
    NodeStatuses.await(cluster.nodes(), run.http(), statuses -> statuses.atRest(nodes.size()));
    String routes = akka.verdict();
    List<String> killed = cluster.stop(STOP_TIMEOUT);
    screen.status("  checking the history and the disks");
    RunReport report = run.report();
    Verdict history = run.checkHistory(report);
    List<DiskAudit> disks = report.auditDisks(cluster.nodes(), run.acknowledged());
    killed.forEach(name -> report.problem(name + " did not stop when asked to"));
    if (!report.ok()) {
      screen.status("");
      report.publish(System.out::println, "");
      throw new CommandFailedException("a check failed, as shown above");
    }
    report.publish(line -> {}, "");
    screen.line(
        Tone.SUCCESS,
        "OK: nothing was lost. Every replica has all %,d acknowledged writes (a slot can hold several).",
        run.acknowledged().size());
    screen.line(
        Tone.PLAIN,
        "All %,d operations, including the final reads, are linearizable: the replicas acted as one.",
        history.operations());
    screen.line(
        Tone.PLAIN,
        "The replicas on the disks of %s are identical: slot %d, digest %.8s.",
        names(disks.stream().map(DiskAudit::node).toList()),
        disks.get(0).slot(),
        disks.get(0).sha256());
    screen.line(Tone.PLAIN, routes);
  }

  private Ballot awaitLeader() {
    stage.catchUp(Observed.now());
    stage.await("a leader", () -> narrator.leader().isPresent());
    return narrator.leader().orElseThrow();
  }

  private void stopDownTo(int acceptors) {
    while (narrator.upAcceptors().size() > acceptors) {
      stopVoter();
    }
  }

  /**
   * Stops an acceptor, if possible one that voted for the latest write. The leader's node is
   * spared, so that the reader need not tell its acceptor from its proposer.
   */
  private String stopVoter() {
    String leader = awaitLeader().proposer();
    String victim =
        narrator.upAcceptors().stream()
            .filter(node -> !node.equals(leader))
            .min(Comparator.comparing(node -> !lastVoters.contains(node)))
            .orElseThrow(() -> new CommandFailedException("no acceptor is left to stop"));
    stage.stopAcceptor(victim);
    return victim;
  }

  private void put(Capital capital) {
    String node = nextNode();
    written(capital.put(), node, client.put(node, capital.key(), capital.city()));
  }

  private void get(String node, Capital capital) {
    String operation = "GET " + capital.key();
    Optional<String> value = stage.result(operation, client.get(node, capital.key())).text();
    say("%-29s at %s: %s", operation, node, value.orElse("not found"));
  }

  private void written(String operation, String node, CompletableFuture<WriteResult> pending) {
    WriteResult result = stage.result(operation, pending);
    Narrator.Choice choice = awaitChoice(result);
    narrator.say(
        Tone.PLAIN,
        "%-29s at %s: %s, slot %d chosen by %s"
            .formatted(
                operation,
                node,
                result.isApplied() ? "ok" : "not found",
                choice.slot(),
                narrator.voters(choice)));
  }

  /** Starts a write whose votes are shown one by one. */
  private CompletableFuture<WriteResult> send(Capital capital, String node) {
    say("The client sends %s to %s", capital.put(), node);
    narrator.follow("PUT " + capital.key());
    return client.put(node, capital.key(), capital.city());
  }

  private void completed(Capital capital, CompletableFuture<WriteResult> write) {
    long slot = awaitChoice(stage.result(capital.put(), write)).slot();
    say("The client receives ok for slot %d", slot);
  }

  private Narrator.Choice awaitChoice(WriteResult result) {
    long slot = InternalClient.slot(result);
    stage.await("the votes of slot " + slot, () -> narrator.choice(slot).isPresent());
    Narrator.Choice choice = narrator.choice(slot).orElseThrow();
    lastVoters = choice.acceptedBy();
    return choice;
  }

  private String nextNode() {
    return node(writes++);
  }

  private String node(int index) {
    return nodes.get(index % nodes.size());
  }

  private void say(String format, Object... arguments) {
    stage.say(Tone.PLAIN, String.format(Locale.ROOT, format, arguments));
  }

  private void reason(String format, Object... arguments) {
    stage.say(Tone.REASON, "Safe because " + String.format(Locale.ROOT, format, arguments));
  }

  @Override
  public void close() {
    client.close();
  }
}
