package synod.teaching.workload;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.checker.HistoryFiles;
import synod.checker.Verdict;
import synod.checker.history.HistoryFormatException;
import synod.cli.io.AddedCommand;
import synod.platform.concurrent.Causes;

/** {@code synod check-history}: checks recorded histories. */
@Command(
    name = "check-history",
    mixinStandardHelpOptions = true,
    description = {
      "Check whether recorded histories are linearizable.",
      "Reads Synod's own files, Jepsen's logs of a register and porcupine's logs of a map."
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:all are linearizable",
      "1:a history is not linearizable, is undecided or cannot be read",
      "2:wrong command line"
    })
public final class CheckHistoryCommand implements AddedCommand {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", arity = "1..*", description = "The history files.")
  private List<Path> files;

  @Override
  public Integer call() {
    boolean ok = true;
    for (Path file : files) {
      ok &= check(file);
    }
    return ok ? 0 : 1;
  }

  private boolean check(Path file) {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    try {
      Verdict verdict = HistoryFiles.check(file);
      out.println(file + ": " + (verdict.ok() ? verdict.summary() : verdict));
      return verdict.ok();
    } catch (HistoryFormatException e) {
      err.println("synod: " + e.getMessage());
    } catch (NoSuchFileException e) {
      err.println("synod: there is no file " + file);
    } catch (IOException e) {
      err.println("synod: " + file + " cannot be read: " + Causes.message(e));
    }
    return false;
  }
}
