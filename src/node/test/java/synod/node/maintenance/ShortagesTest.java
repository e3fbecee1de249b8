package synod.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.paxos.Quorums;

class ShortagesTest {
  private static final Quorums QUORUMS = Quorums.majority(List.of("n1", "n2", "n3"));

  private final Shortages shortages = new Shortages();

  @Test
  void oneExceededQuotaRefusesPutsUntilItsReportExpires() {
    shortages.report("n2", true, false, 0);
    assertThat(shortages.refusingPuts(QUORUMS, 1)).containsExactly("n2");
    assertThat(shortages.refusingPuts(QUORUMS, Shortages.VALIDITY.toNanos())).isEmpty();
  }

  @Test
  void fullDisksRefusePutsOnlyWhileNoQuorumHasRoom() {
    shortages.report("n1", false, true, 0);
    assertThat(shortages.refusingPuts(QUORUMS, 1)).isEmpty();
    shortages.report("n3", false, true, 1);
    assertThat(shortages.refusingPuts(QUORUMS, 2)).containsExactly("n1", "n3");
    shortages.report("n1", false, false, 2);
    assertThat(shortages.refusingPuts(QUORUMS, 3)).isEmpty();
  }
}
