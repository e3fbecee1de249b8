package synod.torture.fault;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.platform.concurrent.Poll;
import synod.torture.fault.Fault.Effect;
import synod.torture.machine.Lab;

/**
 * Changes the membership under load. Each fault lasts until the new members are available.
 * Afterwards the cluster has its original size, and removed nodes must stop by themselves.
 */
final class MemberFaults {
  /** The number of nodes by which the cluster grows or shrinks. */
  private static final int STEP = 2;

  private static final String FAREWELL = "has been removed from the cluster";
  private static final int TAIL_LINES = 100;

  /** A removal takes about this long. */
  private static final int REMOVAL_MILLIS = 150;

  /** A new node gets its vote about this long after it has been admitted. */
  private static final int JOIN_MILLIS = 1_000;

  private static final int SHORTEST_ABSENCE_MILLIS = 300;
  private static final int LONGEST_ABSENCE_MILLIS = 1_500;

  private final Injection fault;
  private final Lab lab;
  private final boolean kills;
  private int killed;
  private int changes;

  /**
   * Prepares a single fault, which is injected by calling one of this object's methods.
   *
   * @param kills whether a random process is killed during each membership change
   */
  MemberFaults(Injection fault, boolean kills) {
    this.fault = fault;
    this.lab = fault.lab();
    this.kills = kills;
  }

  /**
   * Simulates a machine that fails and is permanently replaced. The old machine may be restarted
   * afterwards.
   */
  Effect replaceOne() {
    LocalNode old = fault.shuffledNodes().get(0);
    boolean comesBack = fault.random().nextBoolean();
    old.kill();
    LocalNode former = lab.keepFiles(old);
    fault.hold(old.name() + " fails permanently" + (comesBack ? "" : ", with its disk"), 0);
    if (!comesBack) {
      lab.scrap(old);
      replace(old);
      return effect(List.of(old), "");
    }
    replace(old);
    lab.start(former);
    requireExit(former);
    lab.scrap(former);
    return effect(List.of(old), "; " + old.name() + " came back and stopped");
  }

  /**
   * Freezes a machine, replaces it, and lets it continue. It still believes that it is a member,
   * and possibly the leader.
   */
  Effect replaceFrozen() {
    LocalNode old = fault.leaderOrAny();
    Outage outage = Outage.draw(fault, Outage.NONE, Outage.LATE);
    old.pause();
    fault.hold(old.name() + outage.remark(), 0);
    replace(old);
    if (outage == Outage.LATE) {
      Outage.cutOff(fault, old);
      old.resume();
      Outage.endure(fault, old);
    } else {
      old.resume();
    }
    requireExit(old);
    lab.scrap(old);
    return effect(List.of(old), "; " + old.name() + " continued and stopped");
  }

  /**
   * Shrinks the cluster to one member and grows it again. That member then restarts on a copy of
   * its disk from the time when it was alone. The network is never late, because a node that is a
   * quorum by its own disk serves until somebody reaches it.
   */
  Effect growFromOne() {
    List<LocalNode> nodes = fault.shuffledNodes();
    LocalNode first = nodes.get(0);
    List<LocalNode> leaving = nodes.subList(1, nodes.size());
    Outage outage = Outage.draw(fault, Outage.NONE, Outage.FAILING);
    fault.hold("from " + first.name() + outage.remark(), 0);
    shrink(leaving);
    RepairFaults repairs = new RepairFaults(fault);
    fault.writeMarker(List.of(first));
    Path copy = repairs.copyOf(first);
    join(leaving.size());
    boolean caughtUp = repairs.rollBack(first, copy, outage);
    Effect grown = effect(leaving, "; " + first.name() + " caught up from its copy");
    return new Effect(grown.occurred() && caughtUp, grown.evidence());
  }

  /** Adds members and then removes members, or vice versa. */
  Effect growAndShrink() {
    List<LocalNode> leaving = fault.shuffledNodes().subList(0, STEP);
    boolean growsFirst = fault.random().nextBoolean() || !mayShrink();
    int between = lab.size() + (growsFirst ? STEP : -STEP);
    String names = Injection.names(leaving);
    fault.hold("%d, %d, %d nodes, without %s".formatted(lab.size(), between, lab.size(), names), 0);
    resize(leaving, growsFirst);
    return effect(leaving, "; " + names + " stopped afterwards");
  }

  /**
   * Replaces every original machine, and then resizes the cluster. Each machine is shut down at the
   * earliest permitted moment.
   */
  Effect turnOver() {
    List<LocalNode> first = fault.shuffledNodes();
    int between = lab.size() + (mayShrink() ? -STEP : STEP);
    fault.hold(
        "%s are replaced, then %d and %d nodes"
            .formatted(Injection.names(first), between, lab.size()),
        0);
    for (LocalNode old : first) {
      replace(old);
      lab.scrap(old);
    }
    resize(lab.nodes().subList(0, STEP), !mayShrink());
    return effect(first, "");
  }

  /**
   * Returns whether the cluster may shrink first. A three-node cluster must grow first, because a
   * single node cannot tolerate a failure.
   */
  private boolean mayShrink() {
    return lab.size() > STEP + 1;
  }

  private void replace(LocalNode old) {
    join(1, old);
    dismiss(List.of(old));
  }

  private void resize(List<LocalNode> leaving, boolean growsFirst) {
    if (growsFirst) {
      join(STEP);
      shrink(leaving);
    } else {
      shrink(leaving);
      join(STEP);
    }
  }

  private void shrink(List<LocalNode> leaving) {
    dismiss(leaving);
    leaving.forEach(this::requireExit);
    leaving.forEach(lab::scrap);
  }

  private void dismiss(List<LocalNode> leaving) {
    List<String> names = leaving.stream().map(LocalNode::name).toList();
    change(() -> lab.dismiss(names), names, REMOVAL_MILLIS);
  }

  /**
   * Lists and starts new nodes, and waits until they vote.
   *
   * @param leaving members that are about to be removed, and that may be down
   */
  private List<LocalNode> join(int count, LocalNode... leaving) {
    List<LocalNode> joined = Stream.generate(lab::listNew).limit(count).toList();
    joined.forEach(lab::start);
    joined.forEach(node -> fault.awaitState(node, "finds the cluster", s -> !s.equals("forming")));
    change(
        () -> joined.forEach(node -> fault.awaitState(node, "votes", "voting"::equals)),
        Stream.concat(joined.stream(), Stream.of(leaving)).map(LocalNode::name).toList(),
        JOIN_MILLIS);
    return joined;
  }

  /**
   * Performs a membership change and, if configured, kills another node during it.
   *
   * @param millis the latest time of the kill
   */
  private void change(Runnable change, List<String> spared, int millis) {
    changes++;
    if (!kills) {
      change.run();
      return;
    }
    List<LocalNode> staying =
        lab.nodes().stream().filter(node -> !spared.contains(node.name())).toList();
    // Wait for the remaining nodes first. Otherwise, killing a node could leave too few of the new
    // members running to complete the change.
    lab.awaitServing(staying);
    LocalNode victim = staying.get(fault.random().nextInt(staying.size()));
    int delay = fault.random().nextInt(millis);
    int absence = fault.random().nextInt(SHORTEST_ABSENCE_MILLIS, LONGEST_ABSENCE_MILLIS);
    CompletableFuture<Long> killedAt =
        CompletableFuture.supplyAsync(
            () -> {
              Poll.pause(delay);
              long now = System.nanoTime();
              victim.kill();
              Poll.pause(absence);
              lab.start(victim);
              return now;
            },
            task -> new Thread(task).start());
    change.run();
    long done = System.nanoTime();
    killed += killedAt.join() - done < 0 ? 1 : 0;
  }

  /**
   * Waits until a former member has stopped by itself. From the moment at which it knows that it
   * was removed, it must reject all requests.
   */
  private void requireExit(LocalNode former) {
    Injection.ask(
        former.name() + " stops because it is no longer a member",
        List.of(former),
        node -> {
          if (!node.isAlive()) {
            return node;
          }
          if (fault.state(node).filter("removed"::equals).isPresent()) {
            fault.requireNoService(node, "is no longer a member");
          }
          return null;
        });
    if (former.logTail(TAIL_LINES).stream().noneMatch(line -> line.contains(FAREWELL))) {
      throw new CommandFailedException(
          former.name() + " exited without saying that it was removed; see " + former.log());
    }
  }

  private Effect effect(List<LocalNode> removed, String evidence) {
    List<String> now = lab.nodes().stream().map(LocalNode::name).toList();
    boolean changed =
        now.size() == lab.size() && removed.stream().map(LocalNode::name).noneMatch(now::contains);
    String killing = "; killed in the middle of %d of %d changes".formatted(killed, changes);
    return new Effect(
        changed && (!kills || killed > 0),
        "now " + String.join(" ", now) + evidence + (kills ? killing : ""));
  }
}
