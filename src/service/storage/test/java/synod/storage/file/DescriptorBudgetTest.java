package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescriptorBudgetTest {
  @ParameterizedTest
  @ValueSource(ints = {256, 1_024, 4_096, 20_000, 1 << 20, Integer.MAX_VALUE})
  void theStateAndTheClientsTogetherLeaveAReserve(int total) {
    DescriptorBudget budget = new DescriptorBudget(total);

    assertThat(budget.stateFiles()).isBetween(32, 4_096);
    assertThat(budget.connections()).isGreaterThanOrEqualTo(total / 2);
    assertThat(total - budget.stateFiles() - budget.connections()).isBetween(96, 512);
  }
}
