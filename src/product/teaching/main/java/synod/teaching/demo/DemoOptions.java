package synod.teaching.demo;

import java.time.Duration;
import picocli.CommandLine.Option;
import synod.cli.io.DurationConverter;
import synod.teaching.workload.WorkloadOptions;

/** The options of the demo's workload. */
final class DemoOptions extends WorkloadOptions {
  @Option(
      names = "--duration",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description = "Minimum duration of the workload, such as 90s or 2m (${DEFAULT-VALUE}).")
  private Duration duration;

  DemoOptions() {
    super(16, 200);
  }

  Duration duration() {
    return duration;
  }
}
