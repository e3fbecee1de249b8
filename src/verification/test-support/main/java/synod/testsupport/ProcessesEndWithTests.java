package synod.testsupport;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Kills the processes that tests have started if the test JVM exits early, as on Ctrl-C or when
 * Maven dies. A test that finishes cleans up after itself. JUnit finds this class through {@code
 * META-INF/services}.
 */
public final class ProcessesEndWithTests implements BeforeAllCallback {
  private static final AtomicBoolean HOOKED = new AtomicBoolean();

  @Override
  public void beforeAll(ExtensionContext context) {
    if (HOOKED.compareAndSet(false, true)) {
      Runtime.getRuntime().addShutdownHook(new Thread(ProcessesEndWithTests::end));
    }
  }

  private static void end() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
  }
}
