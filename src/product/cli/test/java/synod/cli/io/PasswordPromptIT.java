package synod.cli.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Reader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;
import synod.testsupport.ChildProcesses;

/** Runs pipelines in a pseudo-terminal, which util-linux's {@code script} provides. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(OS.LINUX)
class PasswordPromptIT {
  private static final String ASK = java(Ask.class);

  @TempDir private Path directory;
  private final StringBuilder screen = new StringBuilder();
  private Process terminal;

  /** Asks for a password, and prints it after a copy of its standard input. */
  static final class Ask {
    static void main() throws IOException {
      String password = PasswordPrompt.ask("Password: ").orElse("no terminal");
      System.in.transferTo(System.out);
      System.out.print("," + password);
    }
  }

  @AfterEach
  void closeTerminal() {
    terminal.destroyForcibly();
  }

  @Test
  void theCommandsOfAPipelineAskInTurnAndLeaveTheirStreamsToTheData() throws IOException {
    start("printf data | " + ASK + " | " + ASK + " >out");

    answer("Password: ", "secret\n");
    answer("Password: ", "secret\n");

    assertEndsWithTheOriginalModes();
    assertThat(screen).doesNotContain("secret");
    assertThat(directory.resolve("out")).hasContent("data,secret,secret");
  }

  @Test
  void aCommandWhoseOutputIsRedirectedAsksAndCanBeInterrupted() throws IOException {
    try (ServerSocket node = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
      start(java(Main.class) + " get key --user ann >out --http 127.0.0.1:" + node.getLocalPort());

      answer("Password of ann: ", "\003");

      assertEndsWithTheOriginalModes();
    }
    assertThat(directory.resolve("out")).isEmptyFile();
  }

  @Test
  void aProcessWithoutATerminalDoesNotTakeItsInputForAPassword() throws IOException {
    start("printf data | setsid --wait " + ASK + " >out");

    assertEndsWithTheOriginalModes();
    assertThat(directory.resolve("out")).hasContent("data,no terminal");
  }

  private void start(String pipeline) throws IOException {
    String session = "trap : INT; stty -g >before; " + pipeline + "; stty -g >after; echo ended";
    // A background job, such as a build, would pass on that it ignores Ctrl-C.
    ProcessBuilder builder =
        new ProcessBuilder("env", "--default-signal=INT", "script", "-qc", session, "/dev/null");
    builder.environment().put("SHELL", "/bin/sh");
    terminal = builder.directory(directory.toFile()).start();
  }

  private void answer(String prompt, String keys) throws IOException {
    await(prompt);
    terminal.getOutputStream().write(keys.getBytes(UTF_8));
    terminal.getOutputStream().flush();
  }

  private void await(String text) throws IOException {
    Reader output = terminal.inputReader();
    for (int from = screen.length(); screen.indexOf(text, from) < 0; ) {
      int next = output.read();
      assertThat(next).as("\"%s\" after: %s", text, screen).isNotNegative();
      screen.append((char) next);
    }
  }

  private void assertEndsWithTheOriginalModes() throws IOException {
    await("ended");
    assertThat(directory.resolve("after")).hasSameTextualContentAs(directory.resolve("before"));
  }

  private static String java(Class<?> main) {
    return ChildProcesses.java("-cp", System.getProperty("java.class.path"), main.getName())
        .stream()
        .map(word -> "'" + word + "'")
        .collect(Collectors.joining(" "));
  }
}
