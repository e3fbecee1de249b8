package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;
import synod.storage.DataDirectory;
import synod.storage.Directories;
import synod.storage.TestRecords;
import synod.storage.file.Identity;

class TrustCopyCommandIT {
  @TempDir private Path directory;
  private final StringWriter said = new StringWriter();

  private int trustCopy(Path path) {
    PrintWriter to = new PrintWriter(said, true);
    return Main.commandLine().setOut(to).setErr(to).execute("trust-copy", path.toString());
  }

  @Test
  void aCopyIsTrustedFromThenOn() {
    try (DataDirectory data = DataDirectory.open(directory.resolve("n1"), "synod", "n1")) {
      data.openAcceptor().close();
      data.identity().save(TestRecords.formed(data.identity().membership(), "cluster"));
    }
    Path copy = Directories.copy(directory.resolve("n1"), directory.resolve("copy"));
    assertThat(Identity.read(copy).membership().isCopy()).isTrue();

    assertThat(trustCopy(copy)).isZero();
    assertThat(trustCopy(copy)).isZero();

    assertThat(said.toString()).containsSubsequence("n1 now trusts", "n1 is not a copy");
    assertThat(Identity.read(copy).membership().isCopy()).isFalse();
  }
}
