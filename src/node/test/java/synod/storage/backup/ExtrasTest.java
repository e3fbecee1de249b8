package synod.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExtrasTest {
  @Test
  void theClusterIsStored() {
    Extras extras = new Extras("an-id", 5, 4, 3, List.of(), Map.of());
    assertThat(Extras.decode(extras.encode())).isEqualTo(extras);
  }

  @Test
  void aRecordOfTheFirstVersionNamesNoCluster() {
    assertThat(Extras.decode(new byte[] {1, 5, 4, 3, 0, 0}))
        .isEqualTo(new Extras("", 5, 4, 3, List.of(), Map.of()));
  }
}
