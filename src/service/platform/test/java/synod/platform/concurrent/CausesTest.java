package synod.platform.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class CausesTest {
  @Test
  void aMessageThatIsOnlyANameGetsItsReason() {
    assertThat(Causes.message(new UncheckedIOException(new AccessDeniedException("CURRENT"))))
        .isEqualTo("CURRENT: permission denied");
    assertThat(Causes.message(new UnknownHostException("store"))).isEqualTo("store: unknown host");
    assertThat(Causes.message(new NoSuchFileException("a", null, "deleted")))
        .isEqualTo("a: deleted");
  }
}
