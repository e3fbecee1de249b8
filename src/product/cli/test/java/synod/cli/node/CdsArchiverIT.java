package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CdsArchiverIT {
  @Test
  void theScriptRunsOnlyIfThereIsMemoryToSpare(@TempDir Path directory) throws IOException {
    Path script =
        Files.writeString(
            directory.resolve("archive"), "#!/bin/sh\necho $1 $SYNOD_BUILD >\"$0.ran\"\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));

    CdsArchiver.run(script.toString(), 256L << 20);
    assertThat(directory.resolve("archive.ran")).doesNotExist();

    CdsArchiver.run(script.toString(), 1L << 30);
    assertThat(directory.resolve("archive.ran")).hasContent("--background never");
  }
}
