package synod.torture;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import synod.cli.io.AddedCommand;
import synod.cli.io.CommandFailedException;
import synod.storage.file.DurableFiles;
import synod.teaching.workload.RunReport;
import synod.torture.machine.FaultKind;
import synod.torture.machine.Lab;

/**
 * {@code synod torture}: injects real faults into a cluster of real processes, and checks the
 * results.
 */
@Command(
    name = "torture",
    mixinStandardHelpOptions = true,
    description = {
      "Test a cluster of real processes with injected faults.",
      "Starts five nodes (or three), isolated from each other like separate machines (network namespace, small disk, clock), and runs concurrent clients against all of them while injecting one fault after another. Then checks that the history is linearizable, that a lock never had two holders, that every acknowledged write is present, that the replicas agree, and that every node recovered by itself.",
      "With --interface etcd the clients use etcd's gRPC interface: transactions, multi-megabyte ranges, reads at past revisions, leases, compaction, and watches that resume at other nodes. Every response and every watch is checked against a model of all revisions, and no lease may expire early or late.",
      "Most faults need root. Without root or a needed tool, the run reports this and skips them. The run verifies that each fault had an effect, and counts ineffective faults separately.",
      "The clients and the nodes share this machine, so the default load is 8 clients and 100 operations per second for each core, up to six cores. The report shows the processor time that the clients have used.",
      "Memory: about 250 MiB per node. With disk faults, each of up to three full disks takes 128 MiB plus 0.5 MiB per second of the duration (384 MiB more with --interface etcd). With power-loss the disks are sparse files in the run's directory instead.",
      "",
      "Faults:",
      "  kill             kill -9 of one, two or all nodes",
      "  power-loss       one node, a minority or all lose power, and with it all data that was not synced (ext4 on a loop device)",
      "  vanish           one machine or all vanish without closing connections; the nodes return at new addresses under their host names",
      "  rolling-restart  SIGTERM of one node after the other, each started again before the next",
      "  pause            SIGSTOP of the leader for longer than every timeout, then SIGCONT",
      "  cpu              limits the leader to at most 25 %% of a core, or every node to at most 50 %% (control groups)",
      "  partition        majority from minority, one-way, a ring, or the leader from clients only (iptables)",
      "  loss             5 to 30 %% of the packets between all nodes (iptables)",
      "  bandwidth        limits all nodes to 250 to 1500 kbit/s, so that packets queue (tc tbf)",
      "  latency          a round trip of 50 to 500 ms between all nodes, or 500 ms and kill -9 of the leader (a TUN device and perl)",
      "  disk-full        the disk of one node or of three becomes nearly full, or one disk becomes completely full",
      "  disk-loss        a node's data directory is wiped or damaged; the node must repair itself",
      "  old-disk         a node restarts on a recent copy of its disk, and must catch up and vote under a new disk ID",
      "  cloned-disk      a second process starts on a copy of a running or frozen node's disk, and must neither serve nor replace it",
      "  last-frame       a minority lags, the others lose power, and the last frame of one log is damaged; that node returns first",
      "  foreign-disk     a node starts on the disk of another cluster, and must fence itself, or join if that disk has no data",
      "  wipe-all         all nodes are wiped one after the other, three times over, waiting only for readiness",
      "  file-table       a node runs out of file descriptors (prlimit), and is then killed and restarted",
      "  slow-readers     48 clients request changes, lists and large values of a node and never read the answers",
      "  hostile          a client sends nested fields, long paths, overlapping watches, a backlog of requests, or floods of streams,",
      "                   SETTINGS, resets or ClientHellos, or reads no answers; an election fails a run without the fault roles",
      "  clock            the clocks of the leader and another node jump by up to a day, and back; or the leader's clock goes days",
      "                   ahead and stays there (libfaketime)",
      "  members          a machine fails permanently and a new one replaces it; or the cluster grows by two nodes and shrinks",
      "                   again, or the reverse; also with kill -9 of another node in the middle",
      "  frozen           a machine is frozen, replaced, and then continues; it must not serve, and must stop",
      "  growth           the cluster shrinks to one member and grows again; that member then restarts on a copy from before the growth",
      "  turnover         all five machines are replaced one after the other, then the cluster shrinks to three and grows again",
      "  turnover-kill    the same with kill -9 of another node in each of these changes",
      "  roles            chaos stops single roles continuously, alongside all other faults",
      "",
      "A node with a bad disk often also starts without its peers, or loses them as soon as it has heard from them.",
      ""
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:all checks passed",
      "1:a check or the run itself failed; its directory is kept",
      "2:invalid command line"
    })
public final class TortureCommand implements AddedCommand {
  @Spec private CommandSpec spec;

  @Mixin private TortureOptions options = new TortureOptions();

  @Override
  public Integer call() throws Exception {
    options.check();
    Path directory =
        options.directory == null
            ? Files.createTempDirectory("synod-torture-")
            : Files.createDirectories(options.directory.toAbsolutePath().normalize());
    say(
        "seed %d, %d s, %d clients, %d operations per second, faults: %s; in %s",
        options.seed(),
        options.duration.toSeconds(),
        options.clients(),
        options.rate(),
        FaultKind.labels(options.wanted()),
        directory);
    Lab lab = new Lab(directory, options.nodes, options.wanted());
    Thread interrupted = new Thread(() -> abandon(lab, directory));
    Runtime.getRuntime().addShutdownHook(interrupted);
    boolean fine = false;
    PrintWriter out = spec.commandLine().getOut();
    try {
      RunReport report = new TortureRun(options, lab, directory, this::say).play();
      fine = report.ok();
      return report.publish(
          out::println, "OK: nothing was lost, and every node recovered by itself");
    } finally {
      out.flush();
      // If the run was interrupted, the shutdown hook is already running and performs the cleanup.
      if (unhook(interrupted)) {
        end(lab, directory, fine);
      }
    }
  }

  private static boolean unhook(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      return false;
    }
  }

  private void end(Lab lab, Path directory, boolean fine) throws IOException {
    if (!fine) {
      lab.rescue(directory.resolve("disks"));
    }
    lab.close();
    if (fine && options.directory == null) {
      DurableFiles.deleteTree(directory);
    } else {
      say("kept: %s", directory);
    }
  }

  private void abandon(Lab lab, Path directory) {
    try {
      lab.close();
      say("interrupted; logs and history are in %s", directory);
    } catch (CommandFailedException e) {
      say("interrupted; cleanup was incomplete: %s", e.getMessage());
    }
  }

  private void say(String format, Object... arguments) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("synod: " + String.format(Locale.ROOT, format, arguments));
    err.flush();
  }
}
