package synod.cli.io;

import java.io.File;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the commands in messages work where {@code synod} is not on the PATH. Every message and
 * help text writes a command in double quotes, as in {@code "synod health"}. The program that
 * prints the text replaces the first word, so advice from a remote node also fits the reader's
 * machine.
 *
 * @param name the shell word that starts the launch script, such as {@code scripts/synod}
 */
public record ProgramName(String name) {
  /** The launcher of this process, whose name the launch script passes in SYNOD_COMMAND. */
  public static final ProgramName CURRENT =
      new ProgramName(
          Objects.requireNonNullElseGet(
              System.getenv("SYNOD_COMMAND"), ProgramName::withoutScript));

  /** Help texts are wrapped, so a line break may follow the first word. */
  private static final Pattern QUOTED = Pattern.compile("(?<=\")synod(?=\\s)");

  /** Puts the name into the quoted commands of a message. Never pass stored keys or values. */
  public String adapt(String message) {
    return QUOTED.matcher(message).replaceAll(Matcher.quoteReplacement(name));
  }

  /** Returns a writer that adapts each string that is printed, and flushes after each line. */
  public PrintWriter adapting(Writer target) {
    return new PrintWriter(target, true) {
      @Override
      public void write(String text) {
        super.write(adapt(text));
      }
    };
  }

  private static String withoutScript() {
    String path = System.getProperty("java.class.path");
    boolean isJar = Installation.jar().isPresent() && !path.contains(File.pathSeparator);
    return isJar ? "java -jar " + (path.contains(" ") ? '"' + path + '"' : path) : "synod";
  }
}
