package synod.lab.fault;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;
import synod.lab.machine.Shell;

/**
 * A node can't open files or accept connections, as if it had run out of file descriptors; files
 * and connections already open remain. The node's learner may stop permanently, so the node is
 * killed and started again at the end, as its supervisor would do after a failed health check.
 */
record FileTableFault(Lab lab) implements Fault {
  /** Changes the limits of a running process; part of util-linux. */
  static final String TOOL = "prlimit";

  private static final int SHORTEST_MILLIS = 4_000;
  private static final int LONGEST_MILLIS = 8_000;
  private static final int ANSWER_MILLIS = 400;

  /** Standard input, output and error: open in every process. */
  private static final String NONE_LEFT = "3";

  @Override
  public FaultKind kind() {
    return FaultKind.FILE_TABLE;
  }

  @Override
  public String variant() {
    return "";
  }

  @Override
  public Strike strike(Random random) {
    int millis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
    boolean leads = random.nextBoolean();
    LocalNode other = lab.nodes().get(random.nextInt(lab.size()));
    return new Full(lab, leads ? lab.awaitLeader().orElse(other) : other, millis);
  }

  private static final class Full implements Strike {
    private final Lab lab;
    private final LocalNode victim;
    private final int millis;
    private int asked;
    private int answered;

    Full(Lab lab, LocalNode victim, int millis) {
      this.lab = lab;
      this.victim = victim;
      this.millis = millis;
      long process =
          victim
              .pid()
              .orElseThrow(() -> new CommandFailedException(victim.name() + " doesn't run"));
      Shell.run(List.of(TOOL, "--pid", Long.toString(process), "--nofile=" + NONE_LEFT + ":"));
    }

    @Override
    public String what() {
      return victim.name();
    }

    @Override
    public long millis() {
      return millis;
    }

    @Override
    public void watch() {
      asked++;
      if (answersNewClient()) {
        answered++;
      }
    }

    private boolean answersNewClient() {
      try (Socket socket = new Socket()) {
        Socket client = lab.request(socket, victim, "/health/live", ANSWER_MILLIS);
        return client.getInputStream().read() >= 0;
      } catch (IOException e) {
        return false;
      }
    }

    @Override
    public void heal() {
      victim.kill();
      lab.start(victim);
    }

    @Override
    public Effect effect() {
      return new Effect(
          asked > 1 && answered <= 1,
          String.format(
              Locale.ROOT,
              "no file or connection could be opened for %.1f s, %d of %d new clients were answered",
              millis / 1e3,
              answered,
              asked));
    }
  }
}
