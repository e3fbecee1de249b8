package synod.model.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LongListTest {
  @Test
  void theResultOfRenewalsRetainsNoBoxedNumbers() {
    List<Long> ttls = List.of(60_000L, 0L, Long.MAX_VALUE);
    List<Long> kept = new Result.LeasesRenewed(ttls).ttlsMillis();

    assertThat(kept).isEqualTo(ttls).hasSameHashCodeAs(ttls);
    assertThat(kept.get(0)).isNotSameAs(ttls.get(0));
  }
}
