package synod.lab.fault;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import synod.cli.LocalMembers;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Poll;
import synod.cli.local.LocalNode;
import synod.cli.workload.NodeStatuses;
import synod.lab.fault.Fault.Effect;
import synod.lab.machine.Lab;

/**
 * Changes the membership under load. Each fault lasts until the new members are available.
 * Afterwards the cluster has its original size, and removed nodes must stop by themselves.
 */
final class MemberFaults {
  /** The number of nodes by which the cluster grows or shrinks. */
  private static final int STEP = 2;

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final String FAREWELL = "has been removed from the cluster";
  private static final int TAIL_LINES = 100;
  private static final int LATEST_KILL_MILLIS = 150;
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
    String successor = join(1).get(0).name();
    change(members -> members.replace(old.name(), successor), List.of(old.name()));
  }

  private void resize(List<LocalNode> leaving, boolean growsFirst) {
    if (growsFirst) {
      grow();
      shrink(leaving);
    } else {
      shrink(leaving);
      grow();
    }
  }

  private void grow() {
    List<String> names = join(STEP).stream().map(LocalNode::name).toList();
    change(members -> members.promote(names), names);
  }

  private void shrink(List<LocalNode> leaving) {
    List<String> names = leaving.stream().map(LocalNode::name).toList();
    change(members -> members.dismiss(names), names);
    leaving.forEach(this::requireExit);
    leaving.forEach(lab::scrap);
  }

  /** Starts new nodes as non-voting members. */
  private List<LocalNode> join(int count) {
    List<LocalNode> joined = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      LocalNode node = lab.admitNew();
      // Start the node before admitting the next one, because after that cluster.conf no longer
      // assigns all roles to this node.
      lab.start(node);
      joined.add(node);
    }
    lab.awaitServing(joined);
    return joined;
  }

  /** Performs a membership change and, if configured, kills another node during it. */
  private void change(Consumer<LocalMembers> change, List<String> spared) {
    changes++;
    if (!kills) {
      lab.change(change);
      return;
    }
    List<LocalNode> staying =
        lab.nodes().stream().filter(node -> !spared.contains(node.name())).toList();
    // Wait for the remaining nodes first. Otherwise, killing a node could leave too few of the new
    // members running to complete the change.
    lab.awaitServing(staying);
    LocalNode victim = staying.get(fault.random().nextInt(staying.size()));
    int delay = fault.random().nextInt(LATEST_KILL_MILLIS);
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
            });
    lab.change(change);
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
          JsonNode membership = NodeStatuses.status(node, lab.http()).at("/cluster/membership");
          if (membership.asText().equals("removed")) {
            requireRefusal(node, "PUT", "/v1/kv/former");
            requireRefusal(node, "GET", "/v1/kv/former");
            requireRefusal(node, "GET", "/v1/kv/former?consistency=stale");
          }
          return null;
        });
    if (former.logTail(TAIL_LINES).stream().noneMatch(line -> line.contains(FAREWELL))) {
      throw new CommandFailedException(
          former.name() + " exited without saying that it was removed; see " + former.log());
    }
  }

  private void requireRefusal(LocalNode former, String method, String path) throws IOException {
    int status = fault.send(former, method, path, TIMEOUT).status();
    if (status < 500) {
      throw new CommandFailedException(
          "%s is no longer a member and answered %s %s with %d"
              .formatted(former.name(), method, path, status));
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
