package synod.lab.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.cli.io.Durations;

/** Options of the clients' work. */
final class DemoOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--duration",
      defaultValue = "20s",
      converter = Durations.class,
      description = "least duration of the clients' work, as in 90s or 2m (${DEFAULT-VALUE})")
  private Duration duration;

  @Option(names = "--seed", description = "seed of clients and chaos (a random one)")
  private long seed = new Random().nextLong() >>> 1;

  @Option(names = "--clients", description = "number of concurrent clients (${DEFAULT-VALUE})")
  private int clients;

  @Option(
      names = "--rate",
      description =
          "target rate of all clients together, in operations a second (${DEFAULT-VALUE})")
  private int rate;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "also write the result to this JSON file")
  private Path jsonFile;

  /** Creates the options with the defaults of one command. */
  DemoOptions(int clients, int rate) {
    this.clients = clients;
    this.rate = rate;
  }

  /**
   * @throws ParameterException if a number is wrong
   */
  void check() {
    if (clients < 1 || rate < 1) {
      throw new ParameterException(spec.commandLine(), "--clients and --rate must be at least 1");
    }
  }

  Duration duration() {
    return duration;
  }

  long seed() {
    return seed;
  }

  int clients() {
    return clients;
  }

  /** The pause between two operations of a client. */
  long pauseNanos() {
    return Duration.ofSeconds(clients).toNanos() / rate;
  }

  /** Prints the result, writes it to the file if one is wanted, and gives the exit code. */
  int tell(DemoReport report) throws IOException {
    report.print(System.out);
    if (jsonFile != null) {
      Files.write(
          jsonFile,
          new ObjectMapper()
              .enable(SerializationFeature.INDENT_OUTPUT)
              .writeValueAsBytes(report.toMap()));
    }
    return report.problems().isEmpty() ? 0 : 1;
  }
}
