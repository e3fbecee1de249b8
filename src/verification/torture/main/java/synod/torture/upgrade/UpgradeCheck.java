package synod.torture.upgrade;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.storage.file.DurableFiles;
import synod.teaching.workload.RunReport;
import synod.teaching.workload.WorkloadOptions;

/** The entry point of {@code scripts/dev/upgrade}, which builds the two trees. */
@Command(name = "scripts/dev/upgrade")
public final class UpgradeCheck implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Options options = new Options();

  private static final class Options extends WorkloadOptions {
    @Option(names = "--old", required = true, hidden = true)
    private Path old = Path.of("");

    @Option(names = "--new", required = true, hidden = true)
    private Path current = Path.of("");

    @Option(names = "--launchers", split = ",", defaultValue = "node,etcd,embedded")
    private List<NodeStart> launchers = List.of();

    Options() {
      super(4, 20);
    }
  }

  public static void main(String[] arguments) {
    logOnlyWarnings();
    System.exit(
        new CommandLine(new UpgradeCheck())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  static void logOnlyWarnings() {
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.check();
    Build old = new Build("old", options.old);
    Build current = new Build("new", options.current);
    PrintWriter out = spec.commandLine().getOut();
    RunReport report = new RunReport(options);
    for (NodeStart launcher : options.launchers) {
      Path directory = Files.createTempDirectory("synod-upgrade-");
      new UpgradeRun(launcher, old, current, directory, out::println).play(options, report);
      if (!report.ok()) {
        report.line("the logs and the data are in " + directory);
        break;
      }
      DurableFiles.deleteTree(directory);
    }
    return report.publish(
        out::println, "OK: every cluster was upgraded, rolled back and finalized");
  }
}
