package synod.benchmarks.capacity;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import synod.benchmarks.cluster.Machine;
import synod.benchmarks.cluster.Servers.Member;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/**
 * Runs the {@linkplain CapacityPhase phases} of the capacity benchmark, and prints each result as
 * soon as it is known. Data is deleted as soon as no later phase needs it, but never after a
 * failure. Every phase starts the members that it needs and can be repeated, so that a run can be
 * resumed. No process outlives the run.
 */
public final class CapacityRun {
  /** The compaction frees the old values of one key in this many. */
  private static final int REWRITE_ONE_IN = 20;

  private static final String IDENTITY = "run";
  private static final String LOADED = "loaded-keys";
  private static final String BASELINE = "undisturbed-p99-nanos";
  private static final String REVISION = "backup-revision";
  private static final String KEY_HASH = "backup-key-hash";

  private final CapacityPlan plan;
  private final RunNotes notes;
  private final Path backup;
  private final LargeCluster original;
  private final LargeCluster restored;
  private final ResourceSampler resources;
  private volatile Process restoring;
  private CapacityPhase phase;
  private long beganAt;

  private CapacityRun(CapacityPlan plan, RunNotes notes) {
    this.plan = plan;
    this.notes = notes;
    backup = plan.directory().resolve("backup.db");
    original = new LargeCluster(plan, notes, "original");
    restored = new LargeCluster(plan, notes, "restored");
    resources = new ResourceSampler(this::pids);
  }

  /**
   * Runs the benchmark.
   *
   * @param from the phase at which an earlier run is resumed; null to begin a new run
   * @throws CommandFailedException if a phase fails; the message says how to resume
   */
  public static void run(CapacityPlan plan, CapacityPhase from, PrintWriter out, PrintWriter err)
      throws IOException {
    Files.createDirectories(plan.directory());
    RunNotes notes = new RunNotes(plan.directory(), out, err);
    if (from == null) {
      requireRoom(plan);
      notes.set(IDENTITY, plan.identity());
      notes.set(LOADED, 0);
    } else if (!notes.has(IDENTITY)) {
      throw new CommandFailedException(plan.directory() + " contains no run to resume");
    } else if (!notes.text(IDENTITY).equals(plan.identity())) {
      throw new CommandFailedException("the run to resume is of " + notes.text(IDENTITY));
    }
    notes.result("%s", Machine.examine(plan.directory()));
    notes.result(
        "%s: %s, of which deflate leaves %.0f%%; %s%d updates per second",
        plan.identity(),
        Text.bytes(plan.data().bytes()),
        100 * plan.data().compressedShare(),
        plan.isEtcd() ? "" : "heap " + Text.bytes(plan.heapBytes()) + "; ",
        plan.rate());
    new CapacityRun(plan, notes).play(from == null ? CapacityPhase.LOAD : from);
  }

  private static void requireRoom(CapacityPlan plan) throws IOException {
    try (Stream<Path> files = Files.list(plan.directory())) {
      if (files.findAny().isPresent()) {
        throw new CommandFailedException(
            plan.directory() + " is not empty; delete it, or resume its run with --from PHASE");
      }
    }
    long free = Files.getFileStore(plan.directory()).getUsableSpace();
    if (free < plan.neededBytes()) {
      throw new CommandFailedException(
          "this run needs about %s in %s, but only %s are free; use less data or another disk"
              .formatted(Text.bytes(plan.neededBytes()), plan.directory(), Text.bytes(free)));
    }
  }

  private void play(CapacityPhase first) {
    Thread hook = new Thread(this::stop);
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      for (CapacityPhase next : CapacityPhase.of(plan.members())) {
        if (next.compareTo(first) >= 0) {
          phase = next;
          playPhase();
        }
      }
      original.wipeAll();
      restored.wipeAll();
      Files.deleteIfExists(backup);
      notes.result("The run is complete. Its results and logs remain in %s.", plan.directory());
    } catch (IOException | InterruptedException | ExecutionException | RuntimeException e) {
      String failure = phase + " failed: " + Causes.message(e);
      notes.result("%s", failure);
      throw new CommandFailedException(
          "%s; the data is kept, so you can repeat the command with --from %s or a later phase"
              .formatted(failure, phase),
          e);
    } finally {
      stop();
    }
  }

  private void playPhase() throws IOException, InterruptedException, ExecutionException {
    if (phase.compareTo(CapacityPhase.BACKUP) <= 0) {
      original.start();
    }
    switch (phase) {
      case LOAD -> load();
      case RESTART -> restart();
      case UPDATES -> updates();
      case COMPACTION -> compaction();
      case REPAIR -> repair();
      case FAILOVER -> failover();
      case DIGEST -> digest(original);
      case BACKUP -> backup();
      case RESTORE -> restore();
      case VERIFY -> verify();
    }
  }

  private void load() throws IOException, InterruptedException, ExecutionException {
    long from = notes.number(LOADED);
    long keys = plan.data().keys();
    try (BulkClient client = new BulkClient(plan, notes, original.leader())) {
      begin();
      client.load(
          from,
          keys,
          next -> {
            notes.set(LOADED, next);
            checkLoad(next, keys, client);
          });
      end("load", original, (keys - from) + " keys" + client.retries());
    }
  }

  private void checkLoad(long next, long keys, BulkClient client) throws IOException {
    original.requireRunning();
    if (freeBytes() < CapacityPlan.RESERVE_BYTES) {
      throw new CommandFailedException("the disk is nearly full after " + next + " keys");
    }
    notes.progress(
        "%s of %s keys written, %s free%s"
            .formatted(next, keys, Text.bytes(freeBytes()), client.retries()));
  }

  private void restart() throws IOException {
    Member member = original.follower();
    original.servers().kill(member);
    begin();
    original.servers().launch();
    original.awaitRead(member);
    end("restart", original, "from the start of a killed member to its first linearizable read");
  }

  private void updates() throws IOException {
    try (SteadyUpdates updates = startUpdates(original.leader())) {
      CancellableWaits.pause(plan.window());
      begin(updates);
      CancellableWaits.pause(plan.window());
      SteadyUpdates.Latencies latencies = updates.take();
      notes.set(BASELINE, latencies.p99Nanos());
      end("updates", original, latencies.toString());
    }
  }

  private void compaction() throws IOException, InterruptedException, ExecutionException {
    long keys = plan.data().keys() / REWRITE_ONE_IN;
    Member leader = original.leader();
    try (BulkClient client = new BulkClient(plan, notes, leader)) {
      begin();
      client.load(0, keys, next -> checkLoad(next, keys, client));
      end("rewrite", original, keys + " keys" + client.retries());
      try (SteadyUpdates updates = startUpdates(leader)) {
        long revision = original.awaitRead(leader);
        begin(updates);
        client.compact(revision);
        end("compaction", original, compared(updates));
      }
    }
  }

  private void repair() throws IOException {
    Member leader = original.leader();
    Member follower = original.servers().without(leader).get(0);
    try (SteadyUpdates updates = startUpdates(leader)) {
      original.wipe(follower);
      begin(updates);
      original.start();
      end("repair", original, "until the wiped member votes; " + compared(updates));
    }
  }

  private void failover() throws IOException {
    Member leader = original.leader();
    Member survivor = original.servers().without(leader).get(0);
    try (SteadyUpdates updates = startUpdates(survivor)) {
      begin(updates);
      original.servers().kill(leader);
      original.servers().launch();
      original.awaitRead(survivor);
      double seconds = (System.nanoTime() - beganAt) / 1e9;
      original.start();
      end(
          "failover",
          original,
          String.format(
              Locale.ROOT,
              "until the killed leader votes again; a survivor served reads after %.1f s; %s",
              seconds,
              compared(updates)));
    }
  }

  private void digest(LargeCluster cluster) throws IOException {
    begin();
    end("digest", cluster, "all members have " + cluster.commonDigest());
  }

  private void backup() throws IOException {
    Path part = backup.resolveSibling("backup.part");
    Files.deleteIfExists(part);
    Files.deleteIfExists(backup);
    Member leader = original.leader();
    long revision = original.awaitRead(leader);
    try (BulkClient client = new BulkClient(plan, notes, leader)) {
      if (plan.members() > 1) {
        notes.set(KEY_HASH, client.hashKeys(revision, false, original::requireRunning));
        notes.set(REVISION, revision);
      }
      try (SteadyUpdates updates = startUpdates(leader)) {
        makeRoomForBackup(leader);
        try {
          begin(updates);
          long bytes = client.backUp(part);
          DurableFiles.commit(part, backup);
          end("backup", original, Text.bytes(bytes) + " from the leader; " + compared(updates));
        } finally {
          Files.deleteIfExists(part);
        }
      }
    }
  }

  private void makeRoomForBackup(Member leader) throws IOException {
    long needed = plan.backupBytes() + CapacityPlan.RESERVE_BYTES;
    // The members need some space for the updates and for merging their files meanwhile.
    if (freeBytes() < needed + plan.memberBytes() / 4 && plan.members() > 1) {
      Member follower = original.servers().without(leader).get(0);
      original.wipe(follower);
      notes.result("%s was stopped and deleted to make room for the backup.", follower.name());
    }
    if (freeBytes() < needed) {
      throw new CommandFailedException("the backup needs " + Text.bytes(needed) + " of disk space");
    }
  }

  private void restore() throws IOException, InterruptedException {
    if (!Files.exists(backup)) {
      throw new CommandFailedException(backup + " does not exist");
    }
    original.wipeAll();
    restored.wipeAll();
    Path data = restored.data(restored.servers().members().get(0));
    Files.createDirectories(data.getParent());
    Path log = plan.directory().resolve("restore.log");
    String synod = plan.scripts().resolve("synod").toString();
    ProcessBuilder command =
        new ProcessBuilder(
                synod, "restore", backup.toString(), "--data-dir=" + data, "--keep-revisions")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    command.environment().put("SYNOD_BUILD", "never");
    begin();
    restoring = command.start();
    while (!restoring.waitFor(1, TimeUnit.SECONDS)) {
      notes.progress("restoring, " + Text.bytes(freeBytes()) + " free");
    }
    String output = Files.readString(log).strip();
    if (restoring.exitValue() != 0) {
      throw new CommandFailedException(output);
    }
    end("restore", restored, "one member " + output);
    Files.delete(backup);
  }

  private void verify() throws IOException {
    // Until its first start, a restored directory belongs to no member. Copies therefore give the
    // result of further restores, without the backup taking up space.
    List<Member> members = restored.servers().members();
    for (Member member : members.subList(1, members.size())) {
      if (!Files.exists(restored.data(member))) {
        copy(restored.data(members.get(0)), restored.data(member));
      }
    }
    begin();
    restored.start();
    end("start", restored, "until all restored members vote");
    try (BulkClient client = new BulkClient(plan, notes, restored.leader())) {
      begin();
      String hash = client.hashKeys(notes.number(REVISION), true, restored::requireRunning);
      if (!hash.equals(notes.text(KEY_HASH))) {
        throw new CommandFailedException("THE RESTORED KEYS DIFFER FROM THE ORIGINAL KEYS");
      }
      end(
          "list",
          restored,
          "every key has its original revisions and an intact value" + client.retries());
    }
    digest(restored);
  }

  private void copy(Path from, Path to) throws IOException {
    Path part = to.resolveSibling(to.getFileName() + ".part");
    DurableFiles.deleteTree(part);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, part.resolve(from.relativize(file)), COPY_ATTRIBUTES);
        notes.progress("copying the restored data, " + Text.bytes(freeBytes()) + " free");
      }
    }
    Files.move(part, to);
  }

  /** Starts updates, and waits until their connection has been set up and used. */
  private SteadyUpdates startUpdates(Member member) {
    SteadyUpdates updates = new SteadyUpdates(plan, member, phase.ordinal());
    original.await("the first updates", () -> updates.successes() >= plan.rate());
    return updates;
  }

  private String compared(SteadyUpdates updates) {
    SteadyUpdates.Latencies latencies = updates.take();
    if (!notes.has(BASELINE)) {
      return latencies.toString();
    }
    double factor = latencies.p99Nanos() / (double) notes.number(BASELINE);
    return String.format(Locale.ROOT, "%s; %.1f times the undisturbed p99", latencies, factor);
  }

  private void begin(SteadyUpdates updates) {
    updates.take();
    begin();
  }

  private void begin() {
    resources.take();
    beganAt = System.nanoTime();
  }

  private void end(String label, LargeCluster cluster, String details) throws IOException {
    Duration took = Duration.ofNanos(System.nanoTime() - beganAt);
    String use = resources.take();
    notes.result("%-10s %7.1f s: %s", label, took.toMillis() / 1e3, details);
    notes.result(
        "%21s %s; disk %s per member, %s free",
        "", use, Text.bytes(cluster.diskBytes()), Text.bytes(freeBytes()));
  }

  private long freeBytes() throws IOException {
    return Files.getFileStore(plan.directory()).getUsableSpace();
  }

  private List<Long> pids() {
    List<Long> pids = new ArrayList<>(original.servers().pids());
    pids.addAll(restored.servers().pids());
    Process process = restoring;
    if (process != null && process.isAlive()) {
      pids.add(process.pid());
    }
    return pids;
  }

  /** Ends all processes. May be called from any thread, and more than once. */
  private void stop() {
    resources.close();
    original.close();
    restored.close();
    Process process = restoring;
    if (process != null) {
      process.destroyForcibly();
    }
  }
}
