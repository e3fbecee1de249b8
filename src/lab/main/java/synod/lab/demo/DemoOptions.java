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

/** Workload options shared by the demo and exercise commands. */
final class DemoOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--duration",
      defaultValue = "20s",
      converter = Durations.class,
      description = "minimum duration of the workload, such as 90s or 2m (${DEFAULT-VALUE})")
  private Duration duration;

  @Option(names = "--seed", description = "seed for the clients and chaos (random by default)")
  private long seed = new Random().nextLong() >>> 1;

  @Option(names = "--clients", description = "number of concurrent clients (${DEFAULT-VALUE})")
  private int clients;

  @Option(
      names = "--rate",
      description =
          "target rate of all clients together, in operations per second (${DEFAULT-VALUE})")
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
   * @throws ParameterException if a number is out of range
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

  /** Prints the report, writes it to the JSON file if requested, and returns the exit code. */
  int publish(DemoReport report) throws IOException {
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
