package synod.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.Security;
import java.util.concurrent.TimeUnit;

/**
 * Decides what host names resolve to in a test. A JVM chooses its resolver only once, so the test
 * runs as a {@link Scenario} in its own process, which reads a hosts file for every lookup.
 */
public final class FakeNameServer {
  /** The body of a test. It needs a constructor without parameters, and need not clean up. */
  public interface Scenario {
    void run(FakeNameServer names, Path directory) throws Exception;
  }

  private final Path hosts;

  private FakeNameServer(Path hosts) {
    this.hosts = hosts;
  }

  /** Runs a scenario, and fails if the scenario throws or takes more than a minute. */
  public static void run(Class<? extends Scenario> scenario, Path directory)
      throws IOException, InterruptedException {
    Process process =
        Programs.start(FakeNameServer.class, scenario.getName(), directory.toString());
    try {
      assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("the scenario has ended").isTrue();
      Path failure = directory.resolve("failure");
      assertThat(process.exitValue())
          .as(Files.exists(failure) ? Files.readString(failure) : "exit code")
          .isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[1]);
    Path hosts = Files.createFile(directory.resolve("hosts"));
    System.setProperty("jdk.net.hosts.file", hosts.toString());
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    // Nobody reads the standard output, so a full pipe would block the scenario.
    System.setOut(System.err);
    try {
      Constructor<?> scenario = Class.forName(arguments[0]).getDeclaredConstructor();
      scenario.setAccessible(true);
      ((Scenario) scenario.newInstance()).run(new FakeNameServer(hosts), directory);
      System.exit(0);
    } catch (Throwable e) {
      try (PrintWriter failure =
          new PrintWriter(Files.newBufferedWriter(directory.resolve("failure")))) {
        e.printStackTrace(failure);
      }
      System.exit(1);
    }
  }

  /** Adds addresses to a name. Lookups return them in this order. */
  public void answer(String name, String... addresses) throws IOException {
    for (String address : addresses) {
      Files.writeString(hosts, address + " " + name + "\n", StandardOpenOption.APPEND);
    }
  }

  /** Makes every later lookup fail at once. */
  public void forgetAll() throws IOException {
    Files.writeString(hosts, "");
  }

  /** Makes every later lookup hang forever, because it opens a pipe that has no writer. */
  public void fallSilent() throws IOException, InterruptedException {
    Path pipe = hosts.resolveSibling("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Files.move(pipe, hosts, StandardCopyOption.ATOMIC_MOVE);
  }
}
