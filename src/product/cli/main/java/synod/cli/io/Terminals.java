package synod.cli.io;

import java.io.IOException;
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.spi.SystemStream;
import org.jline.terminal.spi.TerminalProvider;

/** Asks the operating system about one stream, which {@link System#console} cannot do. */
public final class Terminals {
  private static final boolean IS_STANDARD_ERROR = ask();

  private Terminals() {}

  /** Whether standard error is a terminal. The first call loads JLine's native library. */
  public static boolean isStandardError() {
    return IS_STANDARD_ERROR;
  }

  private static boolean ask() {
    try {
      return TerminalProvider.load(TerminalBuilder.PROP_PROVIDER_JNI)
          .isSystemStream(SystemStream.Error);
    } catch (IOException | LinkageError noNativeLibrary) {
      return false;
    }
  }
}
