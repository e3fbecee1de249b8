package synod.teaching.browser;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Repeats {@link LivePageSignInIT} with TLS, and in Firefox. */
@Tag("nightly")
@ParameterizedClass(name = "Firefox: {0}, TLS: {1}")
@CsvSource({"false, true", "true, false", "true, true"})
class LivePageSignInElsewhereIT extends SignInChecks {
  @TempDir private static Path directory;

  @Parameter(0)
  boolean isFirefox;

  @Parameter(1)
  boolean hasTls;

  @BeforeParameterizedClassInvocation
  static void startAll(boolean isFirefox, boolean hasTls) throws Exception {
    start(Files.createTempDirectory(directory, "run"), isFirefox, hasTls);
  }

  @AfterParameterizedClassInvocation
  static void stopAll() {
    stop();
  }
}
