package synod.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import synod.storage.file.Identity;

class SnapshotHeaderTest {
  private static final List<SnapshotHeader.FileEntry> PARTS =
      IntStream.range(0, 32_000)
          .mapToObj(i -> new SnapshotHeader.FileEntry("%06d.sst".formatted(i), 8 << 20, "00000000"))
          .toList();

  /**
   * A node trims its log after writing a snapshot, so every snapshot that was written must be
   * readable.
   */
  @Test
  void allEncodedContentsCanBeDecodedAndOthersAreRefused() {
    SnapshotHeader large = header(30_000);
    assertThat(SnapshotHeader.decode(large.encode())).isEqualTo(large);
    assertThatThrownBy(header(32_000)::snapshot)
        .isInstanceOf(SnapshotException.class)
        .hasMessageContaining("too large for a snapshot")
        .hasMessageContaining("32000 files");

    for (int files = 31_760; files < 31_780; files++) {
      SnapshotHeader header = header(files);
      byte[] written;
      try {
        written = header.encode();
      } catch (SnapshotException refused) {
        continue;
      }
      assertThat(SnapshotHeader.decode(written)).isEqualTo(header);
    }
  }

  private static SnapshotHeader header(int files) {
    return new SnapshotHeader("synod", "id", Identity.FORMAT, 1, 10, 9, PARTS.subList(0, files));
  }
}
