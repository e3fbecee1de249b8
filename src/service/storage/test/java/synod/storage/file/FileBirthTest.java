package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileBirthTest {
  @Test
  void onlyTheCreationTimeIdentifiesAFile(@TempDir Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("mark"));
    FileBirth birth = FileBirth.of(file);
    Files.setLastModifiedTime(file, FileTime.from(birth.created().plusSeconds(60)));

    assertThat(new FileBirth(birth.inode() + 1, birth.created()).isOf(file)).isTrue();
    assertThat(new FileBirth(birth.inode(), birth.created().minusMillis(1)).isOf(file)).isFalse();
  }
}
