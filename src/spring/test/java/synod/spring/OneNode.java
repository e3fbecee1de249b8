package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import synod.embedded.SynodReplica;

/** Starts the store for tests that need no application context. */
public final class OneNode {
  private OneNode() {}

  public static SynodReplica start(Path directory) throws InterruptedException {
    SynodReplica replica =
        SynodReplica.builder("n1")
            .dataDirectory(directory)
            .setting("synod.timing.drain-time", "1 ms")
            .setting("synod.limits.low-space-bytes", 0)
            .start();
    assertThat(replica.awaitReady(Duration.ofMinutes(1))).isTrue();
    return replica;
  }
}
