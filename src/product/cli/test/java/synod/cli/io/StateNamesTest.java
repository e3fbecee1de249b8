package synod.cli.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.admin.status.HealthJson;
import synod.admin.status.StatusJson;
import synod.cli.http.Samples;

class StateNamesTest {
  @Test
  void aMembersStateDoesNotDependOnTheWordsOfAFinding() {
    HealthJson health =
        Samples.of(
            HealthJson.class,
            """
            {"members": [{"name": "n1", "state": "voting", "roleNotUp": {"role": "acceptor", "state": "down"}},
                         {"name": "n2", "state": "voting"}],
             "findings": [{"check": "not_ready", "member": "n2", "problem": "the learner is down"}]}
            """);

    assertThat(StateNames.of(health, "n1")).isEqualTo("acceptor down");
    assertThat(StateNames.of(health, "n2")).isEqualTo("not ready");
  }

  @Test
  void nobodyLeadsDuringAnOutage() {
    assertThat(leader(true, "healthy")).isEqualTo("none");
    assertThat(leader(false, "unavailable")).isEqualTo("n2 at 4.n2");
  }

  private static String leader(boolean outage, String verdict) {
    String status =
        """
        {"outage": %s, "health": {"verdict": "%s"}, "leader": {"round": 4, "proposer": "n2"}}
        """;
    return StateNames.leader(Samples.of(StatusJson.class, status.formatted(outage, verdict)));
  }
}
