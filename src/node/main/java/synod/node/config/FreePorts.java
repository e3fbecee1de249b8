package synod.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Finds free ports for nodes that run on this machine. Thread-safe. */
public final class FreePorts {
  /**
   * The start of the port range. The range lies below the ephemeral ports, so that an outgoing
   * connection cannot take a port before a node binds it.
   */
  private static final int FROM = 20_000;

  private static final int TO = 32_000;

  /**
   * The next port to try. It counts up from a random start, so that this process repeats a port
   * only after wrapping around, and concurrent processes rarely collide.
   */
  private static int next = ThreadLocalRandom.current().nextInt(FROM, TO);

  private FreePorts() {}

  /** Returns {@code count} distinct ports that are currently free. */
  public static synchronized List<Integer> find(int count) {
    List<Integer> found = new ArrayList<>();
    while (found.size() < count) {
      if (Addresses.whyTaken("127.0.0.1", next).isEmpty()) {
        found.add(next);
      }
      next = next + 1 < TO ? next + 1 : FROM;
    }
    return found;
  }
}
