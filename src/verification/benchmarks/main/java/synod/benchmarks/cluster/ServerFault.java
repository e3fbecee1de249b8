package synod.benchmarks.cluster;

import synod.benchmarks.cluster.Servers.Member;
import synod.cli.io.CommandFailedException;
import synod.torture.machine.Shell;

/**
 * A fault that affects one member of a running cluster. All methods throw a {@link
 * CommandFailedException} with the reason if they fail.
 */
public interface ServerFault {
  void strike(Member victim);

  /** Reverts the fault. The caller restarts killed processes afterwards. */
  default void undo(Member victim) {}

  /**
   * Freezes a member with SIGSTOP. It is killed afterwards, because a resumed leader would disturb
   * the next trial with its old messages.
   */
  static ServerFault pause(Servers servers) {
    return new ServerFault() {
      @Override
      public void strike(Member victim) {
        Shell.run("sh", "-c", "kill -STOP " + victim.pid().orElseThrow());
      }

      @Override
      public void undo(Member victim) {
        servers.kill(victim);
      }
    };
  }
}
