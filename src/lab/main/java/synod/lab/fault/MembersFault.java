package synod.lab.fault;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import synod.cli.LocalMembers;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;

/**
 * Changes the membership under load. A machine fails permanently and is replaced, or the cluster
 * grows and shrinks again, or both happen until no original machine is left. Afterwards the cluster
 * has its original size, and removed nodes must reject all requests.
 *
 * @param kills whether a random process is killed in the middle of each change
 */
record MembersFault(Lab lab, Plan plan, boolean kills) implements Fault {
  private static final int FEW = 2;
  private static final byte[] NOTHING = {};
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int LATEST_KILL_MILLIS = 150;
  private static final int SHORTEST_ABSENCE_MILLIS = 300;
  private static final int LONGEST_ABSENCE_MILLIS = 1_500;

  /** The kind of membership change. */
  enum Plan {
    REPLACE,
    RESIZE,
    TURNOVER
  }

  @Override
  public FaultKind kind() {
    if (plan == Plan.TURNOVER) {
      return kills ? FaultKind.TURNOVER_KILL : FaultKind.TURNOVER;
    }
    return FaultKind.MEMBERS;
  }

  @Override
  public String variant() {
    String kill = kills ? " with a kill" : "";
    return switch (plan) {
      case REPLACE -> "replace" + kill;
      case RESIZE -> "grow and shrink" + kill;
      case TURNOVER -> "";
    };
  }

  @Override
  public Strike strike(Random random) {
    List<LocalNode> nodes = new ArrayList<>(lab.nodes());
    Collections.shuffle(nodes, random);
    return switch (plan) {
      case REPLACE -> new Replaced(nodes.get(0), random);
      case RESIZE -> new Resized(nodes.subList(0, FEW), random);
      case TURNOVER -> new TurnedOver(nodes, random);
    };
  }

  /** A cluster of three grows first, because one node cannot tolerate a failure. */
  private boolean mayShrink() {
    return lab.size() > FEW + 1;
  }

  private static String names(List<LocalNode> nodes) {
    return nodes.stream().map(LocalNode::name).sorted().collect(Collectors.joining(" "));
  }

  /** Base class of the membership changes, which last until the new members are available. */
  private abstract class Changed implements Strike {
    final Random random;
    private int killed;
    private int changes;

    Changed(Random random) {
      this.random = random;
    }

    @Override
    public final long millis() {
      return 0;
    }

    final void replace(LocalNode old) {
      String successor = join(1).get(0).name();
      change(members -> members.replace(old.name(), successor), List.of(old));
    }

    final void grow() {
      List<LocalNode> joined = join(FEW);
      List<String> names = joined.stream().map(LocalNode::name).toList();
      change(members -> members.promote(names), joined);
    }

    final void shrink(List<LocalNode> leaving) {
      List<String> names = leaving.stream().map(LocalNode::name).toList();
      change(members -> members.dismiss(names), leaving);
      leaving.forEach(this::requireRefusals);
      leaving.forEach(lab::scrap);
    }

    final void resize(List<LocalNode> leaving, boolean growsFirst) {
      if (growsFirst) {
        grow();
        shrink(leaving);
      } else {
        shrink(leaving);
        grow();
      }
    }

    /** Starts new nodes as non-voting members. */
    private List<LocalNode> join(int count) {
      List<LocalNode> joined = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        String name = lab.admitNew();
        LocalNode node = lab.cluster().node(name);
        // Start it now: cluster.conf gives it all roles only until the next node is admitted.
        lab.start(node);
        joined.add(node);
      }
      lab.cluster().awaitServing(joined, Lab.RECOVERY_TIMEOUT, waiting -> {});
      return joined;
    }

    /** Performs a membership change and, if configured, kills another node during it. */
    private void change(Consumer<LocalMembers> change, List<LocalNode> spared) {
      changes++;
      if (!kills) {
        lab.change(change);
        return;
      }
      List<LocalNode> staying = new ArrayList<>(lab.nodes());
      staying.removeIf(node -> spared.stream().anyMatch(one -> one.name().equals(node.name())));
      // Otherwise the kill could leave too few of the new members up for the change.
      lab.cluster().awaitServing(staying, Lab.RECOVERY_TIMEOUT, waiting -> {});
      LocalNode victim = staying.get(random.nextInt(staying.size()));
      int delay = random.nextInt(LATEST_KILL_MILLIS);
      int absence = random.nextInt(SHORTEST_ABSENCE_MILLIS, LONGEST_ABSENCE_MILLIS);
      CompletableFuture<Long> killedAt =
          CompletableFuture.supplyAsync(
              () -> {
                pause(delay);
                long now = System.nanoTime();
                victim.kill();
                pause(absence);
                lab.start(victim);
                return now;
              });
      lab.change(change);
      long done = System.nanoTime();
      killed += killedAt.join() - done < 0 ? 1 : 0;
    }

    private static void pause(int millis) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /**
     * Waits until a running node knows that it was removed, and checks that it rejects requests.
     */
    final void requireRefusals(LocalNode former) {
      lab.ask(
          former.name() + " knows that it is no longer a member",
          List.of(former),
          node ->
              lab.http().status(node).at("/cluster/membership").asText().equals("removed")
                  ? node
                  : null);
      requireRefusal(former, "PUT", "/v1/kv/former");
      requireRefusal(former, "GET", "/v1/kv/former");
      requireRefusal(former, "GET", "/v1/kv/former?consistency=stale");
    }

    private void requireRefusal(LocalNode former, String method, String path) {
      try {
        int status = lab.http().send(former, method, path, NOTHING, TIMEOUT).statusCode();
        if (status < 500) {
          throw new CommandFailedException(
              "%s is no longer a member and answered %s %s with %d"
                  .formatted(former.name(), method, path, status));
        }
      } catch (IOException e) {
        throw new CommandFailedException(former.name() + " doesn't answer: " + e, e);
      }
    }

    /**
     * @param left the removed nodes
     */
    final Effect effect(List<LocalNode> left, String evidence) {
      List<String> now = lab.nodes().stream().map(LocalNode::name).toList();
      return new Effect(
          now.size() == lab.size()
              && left.stream().map(LocalNode::name).noneMatch(now::contains)
              && (!kills || killed > 0),
          "now "
              + String.join(" ", now)
              + evidence
              + (kills
                  ? "; killed in the middle of %d of %d changes".formatted(killed, changes)
                  : ""));
    }
  }

  private final class Replaced extends Changed {
    private final LocalNode old;
    private final LocalNode former;
    private final boolean comesBack;

    Replaced(LocalNode old, Random random) {
      super(random);
      this.old = old;
      this.comesBack = random.nextBoolean();
      old.kill();
      former = lab.keepFiles(old);
    }

    @Override
    public String what() {
      return old.name() + " fails permanently" + (comesBack ? "" : ", with its disk");
    }

    @Override
    public void heal() {
      if (!comesBack) {
        lab.scrap(old);
      }
      replace(old);
      if (comesBack) {
        lab.start(former);
        requireRefusals(former);
        lab.scrap(former);
      }
    }

    @Override
    public Effect effect() {
      return effect(
          List.of(old),
          comesBack ? "; " + old.name() + " came back and rejected all requests" : "");
    }
  }

  /** Replaces every original machine, and switches each one off as early as allowed. */
  private final class TurnedOver extends Changed {
    private final List<LocalNode> first;

    TurnedOver(List<LocalNode> first, Random random) {
      super(random);
      this.first = List.copyOf(first);
    }

    @Override
    public String what() {
      return "%s are replaced, then %d and %d nodes"
          .formatted(names(first), lab.size() + (mayShrink() ? -FEW : FEW), lab.size());
    }

    @Override
    public void heal() {
      for (LocalNode old : first) {
        replace(old);
        lab.scrap(old);
      }
      resize(lab.nodes().subList(0, FEW), !mayShrink());
    }

    @Override
    public Effect effect() {
      return effect(first, "");
    }
  }

  private final class Resized extends Changed {
    private final List<LocalNode> leaving;
    private final boolean growsFirst;

    Resized(List<LocalNode> leaving, Random random) {
      super(random);
      this.leaving = List.copyOf(leaving);
      this.growsFirst = random.nextBoolean() || !mayShrink();
    }

    @Override
    public String what() {
      int between = growsFirst ? lab.size() + FEW : lab.size() - FEW;
      return "%d, %d, %d nodes, without %s"
          .formatted(lab.size(), between, lab.size(), names(leaving));
    }

    @Override
    public void heal() {
      resize(leaving, growsFirst);
    }

    @Override
    public Effect effect() {
      return effect(leaving, "; " + names(leaving) + " rejected all requests afterwards");
    }
  }
}
