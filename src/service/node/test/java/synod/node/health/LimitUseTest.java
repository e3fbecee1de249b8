package synod.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LimitUseTest {
  private long now;
  private final LimitUse limits = new LimitUse(() -> now);

  @Test
  void refusalsAreLastingOnlyWhileTheyContinue() {
    limits.refused(Refusal.NEW_CLIENT, 1_000);
    now += LimitUse.SUSTAINED.toNanos();
    assertThat(limits.sustained()).as("one burst").isEmpty();

    limits.refused(Refusal.NEW_STREAM);
    assertThat(limits.sustained()).containsExactly(Limit.OPEN);

    now += LimitUse.QUIET.toNanos() + 1;
    assertThat(limits.sustained()).isEmpty();
    limits.refused(Refusal.NEW_CLIENT);
    assertThat(limits.sustained()).as("a new burst").isEmpty();
    assertThat(limits.count(Refusal.NEW_CLIENT)).isEqualTo(1_001);
  }

  @Test
  void eachRefusalHasItsOwnSeries() {
    assertThat(Stream.of(Refusal.values()).map(each -> each.limit() + " " + each.reason()))
        .doesNotHaveDuplicates();
  }
}
