package synod.lab.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import synod.cli.local.LocalNode;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;
import synod.lab.workload.NodeHttp;

/**
 * Clients ask a node for all changes, a list and a large value, but never read the responses. The
 * node must keep serving all other clients.
 */
record SlowReadersFault(Lab lab) implements Fault {
  private static final int READERS = 48;
  private static final int SHORTEST_MILLIS = 4_000;
  private static final int LONGEST_MILLIS = 8_000;
  private static final int CONNECT_MILLIS = 2_000;

  /** Receive buffer size of the clients that don't read. */
  private static final int RECEIVE_BYTES = 4_096;

  private static final int VALUE_BYTES = 1_000_000;

  /** Large values are slow on a small machine, and retries make them even slower. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final String LARGE = "/v1/kv/large";
  private static final List<String> TARGETS =
      List.of("/v1/watch?from=1", "/v1/kv?prefix=large&timeout=60s", LARGE + "?timeout=60s");

  @Override
  public FaultKind kind() {
    return FaultKind.SLOW_READERS;
  }

  @Override
  public String variant() {
    return "";
  }

  @Override
  public Strike strike(Random random) {
    int millis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
    return new Unread(lab.nodes().get(random.nextInt(lab.size())), millis);
  }

  private final class Unread implements Strike {
    private final NodeHttp slowHttp = lab.http(TIMEOUT);
    private final LocalNode victim;
    private final int millis;
    private final List<Socket> readers = new ArrayList<>();

    /** Kept so that the readers' connections stay open: see {@link Lab#request}. */
    private final List<Socket> clients = new ArrayList<>();

    private final Set<Socket> answered = new HashSet<>();

    Unread(LocalNode victim, int millis) {
      this.victim = victim;
      this.millis = millis;
      put(lab.nodes(), LARGE, "x".repeat(VALUE_BYTES));
      for (int i = 0; i < READERS; i++) {
        request(TARGETS.get(i % TARGETS.size()));
      }
    }

    private void put(List<LocalNode> nodes, String path, String value) {
      lab.ask(
          "a value of %d bytes is written".formatted(value.length()),
          nodes,
          node -> slowHttp.put(node, path, value) ? node : null);
    }

    private void request(String target) {
      Socket socket = new Socket();
      readers.add(socket);
      try {
        socket.setReceiveBufferSize(RECEIVE_BYTES);
        clients.add(lab.request(socket, victim, target, CONNECT_MILLIS));
      } catch (IOException e) {
        answered.remove(socket); // counts as a reader without a response
      }
    }

    @Override
    public String what() {
      return victim.name();
    }

    @Override
    public long millis() {
      return millis;
    }

    @Override
    public void watch() {
      readers.stream().filter(Unread::hasAnswer).forEach(answered::add);
    }

    private static boolean hasAnswer(Socket reader) {
      try {
        return reader.getInputStream().available() > 0;
      } catch (IOException e) {
        return false;
      }
    }

    /** Ends the fault only after the node has served other clients, including a large value. */
    @Override
    public void heal() {
      try {
        put(List.of(victim), "/v1/kv/small", "");
        lab.ask(
            victim.name() + " serves others while clients don't read",
            List.of(victim),
            node -> slowHttp.get(node, LARGE).body().length >= VALUE_BYTES ? node : null);
        watch();
      } finally {
        readers.forEach(Unread::close);
      }
    }

    private static void close(Socket reader) {
      try {
        reader.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public Effect effect() {
      return new Effect(
          answered.size() > READERS / 2,
          "%d of %d clients were answered and read nothing".formatted(answered.size(), READERS));
    }
  }
}
