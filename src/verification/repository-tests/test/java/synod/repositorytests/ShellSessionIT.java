package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.Repository;

/** Uses a copy of the built program from a shell, with real pipes and a working directory. */
class ShellSessionIT {
  @TempDir private Path directory;

  @BeforeEach
  void install() throws Exception {
    shell(
        "cp -R '%s' '%s' . && ln -s '%s' . && echo '#!/bin/sh' >scripts/archive"
            .formatted(
                Repository.path("scripts"),
                Repository.path("target/synod.jar"),
                Repository.path("target/lib")));
  }

  @AfterEach
  void stopNodes() throws Exception {
    shell("[ ! -d .synod-cluster ] || scripts/cluster stop");
  }

  @Test
  @Tag("nightly")
  void commandsNoticeWhatBecomesOfTheirOutput() throws Exception {
    shell("scripts/cluster start --nodes 1 --free-ports");

    assertThat(shell("printf '\\357\\273\\277put door open\\n' | scripts/client")).startsWith("OK");
    assertThat(shell("scripts/client get door >/dev/full; echo $?"))
        .contains("the output is lost")
        .endsWith("74\n");
    assertThat(shell("yes get door | scripts/client | head -n 1; echo ${PIPESTATUS[1]}"))
        .endsWith("141\n")
        .doesNotContain("synod:");
  }

  @Test
  @Tag("nightly")
  void aNewcomerInterruptsAStartAndGoesOnInASubdirectory() throws Exception {
    // A background job of a script would ignore SIGINT. The frozen node keeps the start waiting.
    String interrupted =
        shell(
            """
            mkdir -p .synod-cluster a/b && (umask 077 && echo 'write 0123456789abcdef0123' >tokens)
            echo 'synod.security.tokens-file = tokens' >.synod-cluster/application.conf
            env --default-signal=INT scripts/cluster start --nodes 1 --free-ports 2>said &
            until grep -qs 'starting n1' said; do kill -0 $! && sleep 0.05 || exit; done
            kill -STOP "$(cut -d' ' -f1 .synod-cluster/run/n1.pid)"
            kill -INT $!; wait $!; echo "exit $?"; cat said
            """);
    assertThat(interrupted).contains("exit 130", "keep running: n1", "cluster stop\" stops them");

    String below =
        shell(
            """
            cp .synod-cluster/cluster.conf . && cd a/b && PATH=$PWD/../../scripts:$PATH
            (umask 077 && cut -d' ' -f2 ../../tokens >token)
            cluster kill n1 && cluster start && ! synod node n1 --local &&
              synod put colour red --token-file token && cluster stop && ! synod get colour
            """);
    assertThat(below)
        .containsSubsequence(
            "using the cluster in ",
            "n1 already runs",
            "OK",
            "stopping n1",
            "Start your cluster with");
    assertThat(directory.resolve("a/b/.synod-cluster")).doesNotExist();
  }

  @Test
  @Tag("nightly")
  void aNodeRotatesItsLogAndTheLogsCommandReadsAllParts() throws Exception {
    shell("scripts/cluster start --nodes 1 --free-ports");
    shell("printf '%01023d\\n' {1..16384} >>.synod-cluster/logs/n1.log && scripts/cluster stop");

    assertThat(Files.size(directory.resolve(".synod-cluster/logs/n1.log"))).isLessThan(1 << 20);
    assertThat(shell("scripts/cluster logs --all | grep -v ^0"))
        .containsSubsequence("n1 is starting", "n1 has stopped");
  }

  @Test
  @Tag("nightly")
  void theClientFindsANodeInATerminalAfterALocalClusterHasStopped() throws Exception {
    shell(
        "scripts/cluster start --nodes 1 --free-ports --chaos && scripts/cluster stop && cp .synod-cluster/cluster.conf .");
    assertThat(directory.resolve(".synod-cluster/logs/n1.log"))
        .content()
        .contains("n1 has chaos on", "n1 has stopped");

    String said =
        shell(
            """
            scripts/node n1 --local >n1.log & trap 'kill $!; wait' EXIT
            until grep -qs 'serves at' n1.log; do kill -0 $! && sleep 0.1 || exit; done
            scripts/client put colour red --timeout 30s && scripts/cluster stop
            mkdir -p copy/data/n1 && cp data/n1/{LOCK,identity} copy/data/n1
            cd copy && ! ../scripts/client put colour blue
            """);

    assertThat(said)
        .startsWith("OK")
        .contains("Press Ctrl-C in their terminals", "something else listens");
  }

  @Test
  @Tag("nightly")
  void allCommandsUseTheSameWordsForAStoppedRole() throws Exception {
    shell(
        "scripts/cluster start --nodes 3 --free-ports && scripts/client chaos kill acceptor on n2 for 10m && scripts/client chaos kill proposer on n3 for 10m");
    shell("until [ $(scripts/synod health | grep -c -e 'is down' -e ' leads') = 3 ]; do :; done");

    for (String command : List.of("status", "cluster status", "health || true", "member list")) {
      assertThat(shell("scripts/synod " + command))
          .containsPattern("(?m)^n2 .* acceptor down")
          .containsPattern("(?m)^n3 .* proposer down");
    }
  }

  @Test
  void aStopWithoutTheProgramSaysHowToStopTheNodes() throws Exception {
    assertThat(shell("rm synod.jar; ! scripts/cluster --dir lab stop"))
        .contains("rm lab/run/*.pid");
    assertThat(
            shell(
                "mkdir .synod-cluster a && cd a && ! ../scripts/cluster stop; rmdir ../.synod-cluster"))
        .contains("/.synod-cluster/run/*.pid");
  }

  @Test
  void helpTakesTheNameOfACommand() throws Exception {
    assertThat(shell("scripts/client help member add"))
        .startsWith("Usage: scripts/synod member add");
    assertThat(shell("! scripts/client help nope")).contains("there is no command nope");
  }

  @Test
  void everyNodeInAClusterFileGetsACertificate() throws Exception {
    Files.writeString(
        directory.resolve("cluster.conf"),
        """
    common { peer-port = 1, client-port = 2 }
    synod.cluster {
      name = synod, seed-nodes = [a]
      nodes = [
        ${common} { name = a, host = 10.0.0.1 } # { name = x, host = y }
        ${common} { "host" : "b.lab", "name" : "b" }
        ${common} { name = c, host = "[fd00::1]" }
      ]
    }
    """);

    assertThat(shell("scripts/certs --cluster cluster.conf")).hasLineCount(4);
    assertThat(shell("scripts/certs a=10.0.0.1 b=b.lab c=fd00::1")).doesNotContain("made");
  }

  /** Runs commands that must succeed, and returns their output and errors. */
  private String shell(String commands) throws Exception {
    Path output = directory.resolve("output");
    Process shell =
        new ProcessBuilder("bash", "-c", commands)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(shell.waitFor(2, TimeUnit.MINUTES) && shell.exitValue() == 0)
          .as(Files.readString(output))
          .isTrue();
      return Files.readString(output);
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
  }
}
