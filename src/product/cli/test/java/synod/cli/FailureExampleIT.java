package synod.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.io.Streams;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.paxos.Role;
import synod.server.ClientEndpoint;
import synod.testsupport.Repository;

/** Runs {@code examples/failure.txt} on five real nodes. */
class FailureExampleIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3", "n4", "n5");

  @Test
  void theExampleWorksEvenIfItsAcceptorIsAlreadyDown(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 5, "synod.chaos.http = on")) {
      List<Synod> nodes =
          NAMES.stream().map(name -> cluster.startSynod(name, new ClientEndpoint())).toList();
      assertThat(nodes).allMatch(Synod::awaitReady);
      String input = Files.readString(Repository.path("examples/failure.txt"));
      List<String> addresses = new ArrayList<>();
      for (String name : NAMES) {
        String address = "127.0.0.1:" + cluster.config(name).self().clientPort();
        addresses.add(address);
        input = input.replace(name, address);
      }
      console("chaos kill acceptor on " + addresses.get(2) + " for 10m", addresses);

      assertThat(console(input, addresses))
          .containsSubsequence("acceptor of n3 is stopped", "] OK", "n3 restarts", "] Oslo");

      assertThat(nodes.get(2).api().monitor().summary().isUp(Role.ACCEPTOR)).isTrue();
      assertThat(console("chaos kill leader for 10m --timeout 1m", addresses))
          .containsPattern("the proposer of n. is stopped");
    }
  }

  private static String console(String input, List<String> addresses) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Streams streams =
        new Streams(new ByteArrayInputStream(input.getBytes(UTF_8)), out, Streams.Format.RAW);
    int exitCode =
        Main.commandLineFor(streams, "console")
            .execute("console", "--echo", "--http", String.join(",", addresses));
    assertThat(exitCode).as(out.toString(UTF_8)).isZero();
    return out.toString(UTF_8);
  }
}
