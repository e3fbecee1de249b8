package synod.bench.cluster;

import java.io.IOException;
import java.util.Map;
import synod.bench.cluster.Servers.Member;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Http;

/**
 * A fault that affects one member of a running cluster, by default the leader. All methods throw a
 * {@link CommandFailedException} with the reason if they fail.
 */
public interface ServerFault {
  /** Stops the leader's proposer through the chaos API; the rest of its node keeps running. */
  ServerFault CHAOS =
      victim -> {
        Map<String, String> kill = Map.of("role", "proposer", "downtime", "4s");
        try {
          Servers.HTTP.ask(Http.request("POST", victim.url() + "/v1/chaos/kill", kill)).requireOk();
        } catch (IOException e) {
          throw new CommandFailedException("the chaos request failed: " + e.getMessage(), e);
        }
      };

  /** Called once before the first trial. */
  default void prepare() {}

  /** Selects the member that the next fault affects. */
  default Member pick(Servers servers) {
    return servers.leader();
  }

  void strike(Member victim);

  /** Reverts the fault. The caller restarts killed processes afterwards. */
  default void undo(Member victim) {}
}
