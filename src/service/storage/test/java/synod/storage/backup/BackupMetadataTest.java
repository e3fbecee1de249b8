package synod.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupMetadataTest {
  @Test
  void theClusterIsStored() {
    BackupMetadata metadata = new BackupMetadata("an-id", 5, 4, 3, List.of(), Map.of());
    assertThat(BackupMetadata.decode(metadata.encode())).isEqualTo(metadata);
  }
}
