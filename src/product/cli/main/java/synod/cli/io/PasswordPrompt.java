package synod.cli.io;

import static java.util.Objects.requireNonNullElse;

import java.io.BufferedReader;
import java.io.Console;
import java.io.File;
import java.io.FileReader;
import java.io.FileWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.platform.concurrent.Causes;

/**
 * Asks for a password on the terminal, without showing what is typed. Java has no {@link Console}
 * if standard input or output is redirected. The prompt then uses the process's controlling
 * terminal, as ssh does, and leaves both streams to the command's data.
 */
public final class PasswordPrompt {
  private static final File TERMINAL = new File("/dev/tty");

  private PasswordPrompt() {}

  /**
   * Waits for a line, which is empty at the end of the input.
   *
   * @return the password; empty if the process has no terminal
   * @throws CommandFailedException if the terminal cannot hide the password
   */
  public static Optional<String> ask(String prompt) {
    Console console = System.console();
    if (console != null && console.isTerminal()) {
      char[] typed = console.readPassword("%s", prompt);
      return Optional.of(typed == null ? "" : new String(typed));
    }
    Charset charset = Charset.forName(System.getProperty("native.encoding"));
    BufferedReader keyboard;
    try {
      keyboard = new BufferedReader(new FileReader(TERMINAL, charset));
    } catch (IOException noTerminal) {
      return Optional.empty();
    }
    try (keyboard;
        Writer screen = new FileWriter(TERMINAL, charset);
        FileChannel _ = lockTerminal()) {
      return Optional.of(readHidden(prompt, keyboard, screen));
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot ask for the password: " + Causes.message(e) + ". Use --password-file", e);
    }
  }

  /**
   * Waits for the prompts of other commands in the pipeline, which would otherwise turn the echo on
   * during this prompt. All terminals share {@code /dev/tty}, so the lock is on the device behind
   * standard error.
   *
   * @return the channel that holds the lock; null if that device is unknown or cannot be locked
   */
  private static @Nullable FileChannel lockTerminal() {
    FileChannel channel = null;
    try {
      Path device = Path.of("/dev/stderr").toRealPath();
      if (device.toString().matches("/dev/(pts/|tty)\\w+")) {
        channel = FileChannel.open(device, StandardOpenOption.WRITE);
        channel.lock();
      }
    } catch (IOException notOurs) {
      // After su, the device belongs to the previous user.
    }
    return channel;
  }

  private static String readHidden(String prompt, BufferedReader keyboard, Writer screen)
      throws IOException {
    String modes = stty("-g");
    // Ctrl-C ends the process while it waits for the line.
    Thread restore = new Thread(() -> restore(modes), "restore-terminal");
    Runtime.getRuntime().addShutdownHook(restore);
    try {
      stty("-echo");
      screen.append(prompt).flush();
      String typed = requireNonNullElse(keyboard.readLine(), "");
      screen.append('\n').flush();
      return typed;
    } finally {
      restore(modes);
      Runtime.getRuntime().removeShutdownHook(restore);
    }
  }

  private static void restore(String modes) {
    try {
      stty(modes);
    } catch (IOException hungUp) {
      // The terminal is gone.
    }
  }

  private static String stty(String argument) throws IOException {
    Process stty =
        new ProcessBuilder("stty", argument)
            .redirectInput(TERMINAL)
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = stty.inputReader()) {
      String said = output.readAllAsString().strip();
      if (stty.onExit().join().exitValue() != 0) {
        throw new IOException(said);
      }
      return said;
    }
  }
}
