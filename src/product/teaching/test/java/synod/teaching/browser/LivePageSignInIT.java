package synod.teaching.browser;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Signs in and out in Chromium, without TLS. */
@Tag("nightly")
class LivePageSignInIT extends SignInChecks {
  @BeforeAll
  static void startAll(@TempDir Path directory) throws Exception {
    start(directory, false, false);
  }

  @AfterAll
  static void stopAll() {
    stop();
  }
}
