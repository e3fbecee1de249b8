package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkFileSystemsTest {
  @ParameterizedTest
  @CsvSource({"nfs, true", "nfs4, true", "fuse.sshfs, true", "ext4, false", "overlay, false"})
  void onlyAFileServerGetsAWarning(String type, boolean warns) {
    assertThat(NetworkFileSystems.warning(Path.of("data"), type).isPresent()).isEqualTo(warns);
  }
}
