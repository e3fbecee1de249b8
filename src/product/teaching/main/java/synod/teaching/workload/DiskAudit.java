package synod.teaching.workload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import synod.cli.local.LocalNode;
import synod.model.internal.Query;
import synod.paxos.learner.ChosenLog;
import synod.storage.DataDirectory;
import synod.storage.file.DurableFiles;
import synod.storage.log.WriteAheadLog;
import synod.storage.rocksdb.StateStorage;
import synod.store.KvStateMachine;

/**
 * The result of auditing a stopped node's disk. It contains a digest of the state, recomputed from
 * all keys, their metadata, the sessions and the revision. It also counts the acknowledged writes
 * that are missing from the node's change history.
 */
public record DiskAudit(String node, long slot, long revision, String sha256, int missing) {
  private static final int CHANGES_AT_ONCE = 1_000;

  /**
   * Maximum number of slots by which replicas may differ. Nodes stop one after another, and the
   * nodes that are still running may write internal log entries, for example for their sessions.
   */
  private static final int SLOTS_WHILE_STOPPING = 10;

  /**
   * Audits the disks of a cluster that was idle and then stopped. Each node's log is replayed into
   * a temporary copy of its state. Entries that a node missed during shutdown are applied too, so
   * that all nodes are compared at the same slot. Blocks until every state has been read in full.
   */
  public static List<DiskAudit> of(List<LocalNode> nodes, Acknowledged acknowledged)
      throws IOException {
    Map<String, Path> directories = new LinkedHashMap<>();
    nodes.forEach(node -> directories.put(node.name(), node.dataDirectory()));
    return of(directories, acknowledged);
  }

  /** Like {@link #of(List, Acknowledged)}, for data directories by the names of their nodes. */
  public static List<DiskAudit> of(Map<String, Path> directories, Acknowledged acknowledged)
      throws IOException {
    List<String> names = List.copyOf(directories.keySet());
    List<StateStorage> states = new ArrayList<>();
    List<WriteAheadLog> logs = new ArrayList<>();
    Path copies = Files.createTempDirectory("synod-audit");
    try {
      List<KvStateMachine> machines = new ArrayList<>();
      for (Map.Entry<String, Path> node : directories.entrySet()) {
        Path copy = copy(node.getValue(), copies.resolve(node.getKey()));
        StateStorage state = StateStorage.openBriefly(copy.resolve(StateStorage.DIRECTORY));
        states.add(state);
        WriteAheadLog log = WriteAheadLog.open(copy.resolve(DataDirectory.ACCEPTOR));
        logs.add(log);
        KvStateMachine machine = new KvStateMachine(state);
        log.replay(machine.applied(), machine::apply);
        machines.add(machine);
      }
      long last = machines.stream().mapToLong(KvStateMachine::applied).max().orElseThrow();
      List<DiskAudit> audits = new ArrayList<>();
      for (int i = 0; i < names.size(); i++) {
        audits.add(of(names.get(i), machines.get(i), last, logs, acknowledged));
      }
      return audits;
    } finally {
      states.forEach(StateStorage::close);
      logs.forEach(WriteAheadLog::close);
      DurableFiles.deleteTree(copies);
    }
  }

  /** Copies a stopped node's state and log, and returns the directory of the copies. */
  private static Path copy(Path data, Path copy) throws IOException {
    // Opening the original storage fails if the node is running, and prevents the node from
    // starting during the copy.
    StateStorage original = DataDirectory.openStateReadOnly(data);
    try (original) {
      for (String name : List.of(StateStorage.DIRECTORY, DataDirectory.ACCEPTOR)) {
        Path target = Files.createDirectories(copy.resolve(name));
        Path source =
            name.equals(StateStorage.DIRECTORY)
                ? DataDirectory.statePath(data)
                : data.resolve(name);
        try (Stream<Path> files = Files.list(source)) {
          for (Path file : files.toList()) {
            Files.copy(file, target.resolve(file.getFileName()));
          }
        }
      }
    }
    return copy;
  }

  static DiskAudit of(
      String node,
      KvStateMachine machine,
      long lastSlot,
      List<? extends ChosenLog> logs,
      Acknowledged acknowledged) {
    if (lastSlot - machine.applied() <= SLOTS_WHILE_STOPPING) {
      logs.forEach(log -> log.replay(machine.applied(), machine::apply));
    }
    return new DiskAudit(
        node,
        machine.applied(),
        machine.revision(),
        HexFormat.of().formatHex(machine.digest()),
        missing(machine, acknowledged));
  }

  private static int missing(KvStateMachine machine, Acknowledged acknowledged) {
    Acknowledged missing = acknowledged.copy();
    Query.ListChanges query = new Query.ListChanges(new byte[0], 1, CHANGES_AT_ONCE);
    while (query.from() <= machine.revision()) {
      Query.ChangesAnswer page = (Query.ChangesAnswer) machine.read(query);
      page.changes().forEach(missing::remove);
      query =
          query.from() > page.compacted()
              ? query.after(page)
              : new Query.ListChanges(new byte[0], page.compacted() + 1, CHANGES_AT_ONCE);
    }
    return missing.size();
  }

  /**
   * Problems found by comparing the disks with each other and with the acknowledged writes; empty
   * if there are none.
   */
  public static List<String> problems(List<DiskAudit> audits) {
    List<String> problems = new ArrayList<>();
    for (DiskAudit audit : audits) {
      if (audit.missing > 0) {
        problems.add(audit.missing + " acknowledged writes are missing on " + audit.node);
      }
      if (!audit.agreesWith(audits.get(0))) {
        problems.add(audit.node + " has a different state from " + audits.get(0).node);
      }
    }
    return problems;
  }

  private boolean agreesWith(DiskAudit other) {
    return slot == other.slot && sha256.equals(other.sha256);
  }

  /**
   * The audit as one human-readable line.
   *
   * @param acknowledged the number of acknowledged writes that were looked for
   */
  public String line(int acknowledged) {
    return String.format(
        Locale.ROOT,
        "%s on disk: slot %d, revision %d, digest %s%s",
        node,
        slot,
        revision,
        sha256.substring(0, 16),
        acknowledged == 0
            ? ""
            : ", " + (acknowledged - missing) + " of " + acknowledged + " acknowledged writes");
  }
}
