package synod.lab.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Poll;
import synod.cli.local.LocalNode;
import synod.lab.fault.Fault.Effect;
import synod.lab.machine.Lab;
import synod.lab.machine.Shell;
import synod.paxos.acceptor.Formation.Standing;
import synod.storage.DamagedData;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;

/**
 * Wipes, rolls back or damages a member's data directory. The node is started with unchanged
 * settings and must repair itself. These faults wait only for readiness, as a rolling update does.
 */
final class RepairFaults {
  private static final int ROUNDS = 3;
  private static final String CLUSTER = "synod";

  private final Injection fault;
  private final Lab lab;

  /** For each repair, the time from the start of the process until the node was ready. */
  private final List<Long> readyMillis = new ArrayList<>();

  RepairFaults(Injection fault) {
    this.fault = fault;
    this.lab = fault.lab();
  }

  Effect wipe() {
    LocalNode victim = victim();
    return effect(repair(victim, victim.name(), RepairFaults::empty));
  }

  /** Wipes each member as soon as the previous one is ready, in several rounds. */
  Effect wipeAll() {
    boolean replaced = true;
    for (int round = 1; round <= ROUNDS; round++) {
      for (LocalNode node : fault.shuffledNodes()) {
        replaced &= repair(node, node.name() + " in round " + round, RepairFaults::empty);
      }
    }
    return effect(replaced);
  }

  /** Restores a copy of the directory after the node has voted with a later state. */
  Effect rollBack() {
    LocalNode victim = victim();
    Path copy = lab.cluster().directory().resolveSibling("older-copy");
    victim.kill();
    copy(victim.dataDirectory(), copy);
    lab.start(victim);
    awaitReady(victim);
    Poll.pause(fault.random().nextInt(1_000, 3_000));
    Consumer<Path> restore =
        directory -> {
          empty(directory);
          copy(copy, directory);
          Shell.files(copy + " can't be deleted", () -> DurableFiles.deleteTree(copy));
        };
    return effect(repair(victim, victim.name(), restore));
  }

  /**
   * Overwrites a file.
   *
   * @param file a path relative to the data directory
   */
  Effect damage(String file) {
    LocalNode victim = victim();
    Path damaged = victim.dataDirectory().resolve(file);
    boolean replaced =
        repair(
            victim,
            victim.name() + ", " + file,
            directory ->
                Shell.files(
                    damaged + " can't be written", () -> Files.writeString(damaged, "damage")));
    Path aside = victim.dataDirectory().resolve(DamagedData.PREFIX + 1);
    if (!Files.exists(aside.resolve(file))) {
      fault.problems().accept(victim.name() + " did not keep its damaged data in " + aside);
    }
    // A node refuses to repair a disk on which the data of several repairs has accumulated.
    Shell.files(aside + " can't be deleted", () -> DurableFiles.deleteTree(aside));
    return effect(replaced);
  }

  private LocalNode victim() {
    LocalNode any = fault.anyNode();
    return fault.random().nextBoolean() ? fault.awaitLeader().orElse(any) : any;
  }

  /**
   * Kills a node, changes its directory, starts it, and waits until it is ready.
   *
   * @return whether the node has a new disk ID
   */
  private boolean repair(LocalNode node, String what, Consumer<Path> change) {
    node.kill();
    String before = identity(node).disk();
    change.accept(node.dataDirectory());
    fault.hold(what, 0);
    long start = System.nanoTime();
    lab.start(node);
    awaitReady(node);
    readyMillis.add((System.nanoTime() - start) / 1_000_000);
    Identity after = identity(node);
    if (after.disk().equals(before)) {
      fault.problems().accept(node.name() + " is ready with the ID of the disk that it has lost");
    } else if (after.standing() != Standing.MEMBER) {
      fault.problems().accept(node.name() + " is ready without a vote: " + after.standing());
    }
    return !after.disk().equals(before);
  }

  private void awaitReady(LocalNode starting) {
    Injection.ask(
        starting.name() + " is ready",
        List.of(starting),
        node -> {
          if (!node.isAlive()) {
            throw new CommandFailedException(node.name() + " exited; see " + node.log());
          }
          return lab.http().get(node.url() + "/health/ready").requireOk();
        });
  }

  private static Identity identity(LocalNode node) {
    return Identity.read(node.dataDirectory(), CLUSTER, node.name());
  }

  /** Deletes the contents of a directory, which may be a mount point. */
  private static void empty(Path directory) {
    Shell.files(directory + " can't be emptied", () -> deleteContents(directory));
  }

  private static void deleteContents(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        DurableFiles.deleteTree(file);
      }
    }
  }

  /** Copies durably, because a later fault may cut the disk's power. */
  private static void copy(Path from, Path to) {
    Shell.run("cp", "-a", from + "/.", to.toString());
    Shell.run("sync", "-f", to.toString());
  }

  private Effect effect(boolean replaced) {
    List<String> seconds =
        readyMillis.stream().map(each -> String.format(Locale.ROOT, "%.1f", each / 1e3)).toList();
    return new Effect(replaced, "ready " + String.join(", ", seconds) + " s after the start");
  }
}
