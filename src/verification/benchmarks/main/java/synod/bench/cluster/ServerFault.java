package synod.bench.cluster;

import synod.bench.cluster.Servers.Member;
import synod.cli.io.CommandFailedException;

/**
 * A fault that affects one member of a running cluster. All methods throw a {@link
 * CommandFailedException} with the reason if they fail.
 */
public interface ServerFault {
  void strike(Member victim);

  /** Reverts the fault. The caller restarts killed processes afterwards. */
  default void undo(Member victim) {}
}
