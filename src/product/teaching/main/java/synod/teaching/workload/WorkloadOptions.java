package synod.teaching.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options of all commands that run clients against a cluster. */
public abstract class WorkloadOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--seed",
      description = "Seed for the clients and the faults (random by default).")
  private long seed = new Random().nextLong() >>> 1;

  @Option(names = "--clients", description = "Number of concurrent clients (${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--rate",
      description =
          "Target rate of all clients together, in operations per second (${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Also write the result to this JSON file.")
  Path jsonFile;

  /** Creates the options with command-specific defaults. */
  protected WorkloadOptions(int clients, int rate) {
    this.clients = clients;
    this.rate = rate;
  }

  /** Throws a {@link ParameterException} if an option is invalid. */
  public void check() {
    require(clients >= 1 && rate >= 1, "--clients and --rate must be at least 1");
  }

  /** Throws a {@link ParameterException} with this message unless the condition holds. */
  public final void require(boolean valid, String message) {
    if (!valid) {
      throw invalid(message);
    }
  }

  public final ParameterException invalid(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  public final long seed() {
    return seed;
  }

  public final int clients() {
    return clients;
  }

  /** The target rate of all clients together, in operations per second. */
  public final int rate() {
    return rate;
  }

  /** Returns the interval at which each client starts operations. */
  public final long intervalNanos() {
    return Duration.ofSeconds(clients).toNanos() / rate;
  }
}
