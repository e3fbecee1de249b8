package synod.cli.kv;

import java.time.Duration;
import picocli.CommandLine.Option;
import synod.client.ReadOptions;

/** Options for the consistency of a read. */
final class ReadOption {
  @Option(names = "--stale", description = "Read one node's local replica, which may be outdated.")
  private boolean stale;

  @Option(
      names = "--min-revision",
      paramLabel = "N",
      description = "Like --stale, but wait until the replica has reached this revision.")
  private long minRevision;

  ReadOptions with(Duration timeout) {
    ReadOptions options =
        stale || minRevision > 0 ? ReadOptions.staleFrom(minRevision) : ReadOptions.LINEARIZABLE;
    return options.withTimeout(timeout);
  }
}
