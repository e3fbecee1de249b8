package synod.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Ports of this machine for nodes that start beside each other. Any thread may use this. */
public final class FreePorts {
  /**
   * Lower bound, below the range for outgoing connections, so that none of those takes a port
   * before its node does.
   */
  private static final int FROM = 20_000;

  private static final int TO = 32_000;

  /**
   * Goes up from a random beginning: the ports of this process are never given twice while others
   * are left, and those of two processes that start nodes at the same moment rarely meet.
   */
  private static int next = ThreadLocalRandom.current().nextInt(FROM, TO);

  private FreePorts() {}

  /** This many different ports at which nobody listens now. */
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
