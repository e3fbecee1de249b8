package synod.teaching.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.cli.Main;
import synod.cli.io.CancellableWaits;
import synod.node.Endpoint;
import synod.node.NodeApi;
import synod.node.health.NodeEvent;

/**
 * The main class of the demo's node processes. It runs {@code synod node} and writes the node's
 * protocol events and role changes to a journal file. Unlike {@code /v1/events}, the journal is
 * neither sampled nor sent over the network, so it is complete and in the node's own order.
 *
 * <p>A line is either an {@link Observed} event or a time. A time means that the journal contains
 * every event up to that time.
 */
public final class DemoNode implements Endpoint {
  /** The system property that names the directory of the journals. */
  static final String JOURNALS = "demo.journals";

  private static final Duration INTERVAL = Duration.ofMillis(20);

  private final List<Observed> unwritten = new ArrayList<>();

  private DemoNode() {}

  /** Runs a node until it is stopped or the demo has ended. Accepts {@code node NAME ...}. */
  public static void main(String[] arguments) {
    // A demo that is killed with SIGKILL cannot stop its nodes.
    ProcessHandle.current()
        .parent()
        .ifPresent(demo -> demo.onExit().thenRun(() -> Runtime.getRuntime().halt(1)));
    DemoNode node = new DemoNode();
    Path file = NodeEventReader.file(Path.of(System.getProperty(JOURNALS)), arguments[1]);
    Thread writer = new Thread(() -> node.write(file), "journal");
    writer.setDaemon(true);
    writer.start();
    Main.runNode(arguments, node);
  }

  @Override
  public void on(NodeEvent event) {
    if (event instanceof NodeEvent.Protocol || event instanceof NodeEvent.RoleChange) {
      synchronized (unwritten) {
        unwritten.add(new Observed(Observed.now(), event));
      }
    }
  }

  @Override
  public CompletionStage<?> open(NodeApi nodeApi) {
    return CompletableFuture.completedStage(null);
  }

  private void write(Path file) {
    try (Writer journal = Files.newBufferedWriter(file)) {
      while (true) {
        List<Observed> events;
        long completeUpTo;
        synchronized (unwritten) {
          events = List.copyOf(unwritten);
          unwritten.clear();
          completeUpTo = Observed.now();
        }
        for (Observed event : events) {
          journal.write(event.line() + "\n");
        }
        journal.write(completeUpTo + "\n");
        journal.flush();
        CancellableWaits.pause(INTERVAL);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }
}
