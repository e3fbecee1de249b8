package synod.lab.torture;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.cli.io.AddedCommand;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Durations;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;
import synod.lab.machine.Shell;

/** {@code synod torture}: runs real processes under real faults, and checks the results. */
@Command(
    name = "torture",
    mixinStandardHelpOptions = true,
    description = {
      "Test a cluster of real processes under real faults.",
      "Starts five nodes (or three), isolated from each other like separate machines (network namespace, small disk, clock), and runs concurrent clients against all of them while injecting one fault after another. Then checks that the history is linearizable, that no lease expired early or late, that every acknowledged write is present, that the replicas agree, and that every node recovered by itself.",
      "With --interface etcd the clients use etcd's gRPC interface: transactions, multi-megabyte ranges, reads at past revisions, leases, compaction, and watches that resume at other nodes. Every response and every watch is checked against a model of all revisions. Known failures of the storage engine are counted and printed, but do not fail the run.",
      "Most faults need root. Without root or a needed tool, the run reports this and skips them. The run verifies that each fault had an effect, and counts ineffective faults separately.",
      "Memory: about 250 MiB per node. With disk faults, each of up to three full disks takes 128 MiB plus 0.5 MiB per second of the duration (384 MiB more with --interface etcd). With power-loss the disks are sparse files in the run's directory instead.",
      "",
      "Faults:",
      "  kill             kill -9 of one, two or all nodes",
      "  power-loss       one node, a minority or all lose power, and with it all data that was not synced (ext4 on a loop device)",
      "  rolling-restart  SIGTERM of one node after the other, each started again before the next",
      "  pause            SIGSTOP of the leader for longer than every timeout, then SIGCONT",
      "  partition        majority from minority, one-way, a ring, or the leader from clients only (iptables)",
      "  loss             5 to 30 %% of the packets between all nodes (iptables)",
      "  bandwidth        limits all nodes to 250 to 1500 kbit/s, so that packets queue (tc tbf)",
      "  latency          delays packets by 10 to 150 ms (tc netem, if the kernel has it)",
      "  disk-full        the disk of one node or of three becomes nearly full, or one disk becomes completely full",
      "  file-table       a node runs out of file descriptors (prlimit), and is then killed and restarted",
      "  slow-readers     48 clients request changes, lists and large values of a node and never read the answers",
      "  hostile          a client sends etcd's port 2 MB of unknown nested fields, or thousands of HTTP/2 streams that it never ends",
      "  clock            the clocks of the leader and another node jump by up to a day, and back; or the leader's clock goes days",
      "                   ahead and stays there (libfaketime)",
      "  members          a machine fails permanently and a new one replaces it; or the cluster grows by two nodes and shrinks",
      "                   again, or the reverse; also with kill -9 of another node in the middle",
      "  turnover         all five machines are replaced one after the other, then the cluster shrinks to three and grows again",
      "  turnover-kill    the same with kill -9 of another node in each of these seven changes",
      "  roles            chaos stops single roles continuously, alongside all other faults",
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

  @Option(
      names = "--seed",
      description = "Seed for the faults, their order and the clients (random by default).")
  private Long seed;

  @Option(
      names = "--duration",
      converter = Durations.class,
      defaultValue = "5m",
      description =
          "How long to inject faults, such as 90s or 10m (${DEFAULT-VALUE}); every kind occurs at least once.")
  private Duration duration;

  @Option(
      names = "--faults",
      paramLabel = "KIND,...",
      description = "Kinds of faults (all but the turnovers, which take minutes each).")
  private String faults;

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      defaultValue = "http",
      description =
          "Interface that the clients use: http (Synod's own) or etcd (${DEFAULT-VALUE}).")
  private String api;

  @Option(
      names = "--nodes",
      defaultValue = "5",
      description = "Number of nodes, 3 or 5 (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--tls",
      description =
          "Encrypt all connections, between nodes and to clients, with certificates from a CA created for the run. Needs openssl.")
  private boolean tls;

  @Option(
      names = "--clients",
      defaultValue = "48",
      description = "Number of concurrent clients (${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--rate",
      defaultValue = "600",
      description =
          "Target rate of all clients together, in operations per second (${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--at-least",
      paramLabel = "RATE",
      defaultValue = "300",
      description =
          "Fail if the overall rate is lower, in operations per second (${DEFAULT-VALUE}).")
  private int least;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Also write the result to this JSON file.")
  private Path jsonFile;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "New directory for logs, configuration and history (a temporary one, kept only if the run fails).")
  private Path chosenDirectory;

  @Override
  public Integer call() throws Exception {
    Set<FaultKind> wanted = wanted();
    checkOptions();
    long chosenSeed = seed == null ? new Random().nextLong() >>> 1 : seed;
    Path directory = directory();
    say(
        "seed %d, %d s, %d clients, faults: %s; in %s",
        chosenSeed, duration.toSeconds(), clients, FaultKind.labels(wanted), directory);
    Lab lab = new Lab(directory, nodes, wanted);
    TortureLoad.Factory load =
        isEtcd()
            ? EtcdLoad.factory(lab, directory, chosenSeed)
            : (tally, availability) ->
                new HttpLoad(lab, directory, chosenSeed, tally, availability);
    Thread interrupted = new Thread(() -> abandon(lab, directory));
    Runtime.getRuntime().addShutdownHook(interrupted);
    boolean fine = false;
    try {
      lab.prepare(tls, duration, isEtcd() ? EtcdLoad.DISK_BYTES : 0, chosenSeed);
      TortureReport report =
          new TortureRun(lab, load, wanted, chosenSeed, duration, clients, rate, this::say).play();
      report.requireRate(least);
      fine = report.problems().isEmpty();
      report.print(out());
      out().flush();
      if (jsonFile != null) {
        Files.write(
            jsonFile,
            new ObjectMapper()
                .enable(SerializationFeature.INDENT_OUTPUT)
                .writeValueAsBytes(report.toMap()));
      }
      return fine ? 0 : 1;
    } finally {
      // An interrupted run is cleaned up by its shutdown hook, which can no longer be removed.
      if (unhook(interrupted)) {
        end(lab, directory, fine);
      }
    }
  }

  private boolean isEtcd() {
    return api.equals("etcd");
  }

  private void checkOptions() {
    if (clients < 1 || rate < 1) {
      throw new ParameterException(spec.commandLine(), "--clients and --rate must be at least 1");
    }
    if (nodes != 3 && nodes != 5) {
      throw new ParameterException(spec.commandLine(), "--nodes must be 3 or 5");
    }
    if (!isEtcd() && !api.equals("http")) {
      throw new ParameterException(spec.commandLine(), "--interface must be http or etcd");
    }
    if (isEtcd() && getClass().getResource("/io/grpc/Channel.class") == null) {
      throw new CommandFailedException(
          "--interface etcd needs the gRPC client, which release packages don't include; build from source");
    }
    if (tls && Shell.find("openssl").isEmpty()) {
      throw new CommandFailedException(
          "--tls needs openssl, which is not installed (Debian: apt install openssl)");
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
    if (fine && chosenDirectory == null) {
      delete(directory);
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

  private Set<FaultKind> wanted() {
    if (faults == null) {
      return EnumSet.complementOf(EnumSet.of(FaultKind.TURNOVER, FaultKind.TURNOVER_KILL));
    }
    try {
      return FaultKind.parse(faults);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--faults: " + e.getMessage(), e);
    }
  }

  private Path directory() throws IOException {
    if (chosenDirectory == null) {
      return Files.createTempDirectory("synod-torture-");
    }
    if (Files.exists(chosenDirectory)) {
      throw new ParameterException(
          spec.commandLine(), "--dir: " + chosenDirectory + " already exists");
    }
    return Files.createDirectories(chosenDirectory.toAbsolutePath().normalize());
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private void say(String format, Object... arguments) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("synod: " + String.format(Locale.ROOT, format, arguments));
    err.flush();
  }
}
