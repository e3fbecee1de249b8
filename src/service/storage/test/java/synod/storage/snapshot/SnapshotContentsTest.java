package synod.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import synod.storage.file.Identity;

class SnapshotContentsTest {
  private static final List<SnapshotContents.Part> PARTS =
      IntStream.range(0, 32_000)
          .mapToObj(i -> new SnapshotContents.Part("%06d.sst".formatted(i), 8 << 20, "00000000"))
          .toList();

  /**
   * A node trims its log after writing a snapshot, so every snapshot that was written must be
   * readable.
   */
  @Test
  void allEncodedContentsCanBeDecodedAndOthersAreRefused() {
    SnapshotContents large = contents(30_000);
    assertThat(SnapshotContents.decode(large.encode())).isEqualTo(large);
    assertThatThrownBy(contents(32_000)::snapshot)
        .isInstanceOf(SnapshotException.class)
        .hasMessageContaining("too large for a snapshot")
        .hasMessageContaining("32000 files");

    for (int files = 31_760; files < 31_780; files++) {
      SnapshotContents contents = contents(files);
      byte[] written;
      try {
        written = contents.encode();
      } catch (SnapshotException refused) {
        continue;
      }
      assertThat(SnapshotContents.decode(written)).isEqualTo(contents);
    }
  }

  private static SnapshotContents contents(int files) {
    return new SnapshotContents("synod", "id", Identity.FORMAT, 1, 10, 9, PARTS.subList(0, files));
  }
}
