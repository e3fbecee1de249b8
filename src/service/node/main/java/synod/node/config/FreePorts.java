package synod.node.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free ports for nodes that run on this machine. Thread-safe.
 *
 * <p>A port looks free until its node has started, and again while that node restarts. To keep
 * concurrent processes from choosing the same port, each process takes its ports from blocks that
 * it has claimed. A claim is a socket that is bound to the block's last port, but does not listen.
 * The operating system releases it when the process exits.
 */
public final class FreePorts {
  private static final String HOST = "127.0.0.1";

  /**
   * The start of the port range. The range lies below the ephemeral ports, so that an outgoing
   * connection cannot take a port before a node binds it.
   */
  private static final int FROM = 20_000;

  private static final int BLOCKS = 120;
  private static final int BLOCK_PORTS = 100;

  /** A process keeps only its latest claims, so that it cannot use up the range. */
  private static final int MAX_CLAIMS = 4;

  private static final FreePorts SHARED =
      new FreePorts(ThreadLocalRandom.current().nextInt(BLOCKS));

  private final Queue<Socket> claims = new ArrayDeque<>();

  /** The next port to try, relative to {@link #FROM}. It repeats only after wrapping around. */
  private int next;

  FreePorts(int firstBlock) {
    next = firstBlock * BLOCK_PORTS;
  }

  /** Returns {@code count} distinct ports that are currently free. */
  public static List<Integer> find(int count) {
    return SHARED.take(count);
  }

  synchronized List<Integer> take(int count) {
    List<Integer> found = new ArrayList<>();
    while (found.size() < count) {
      int port = FROM + next;
      boolean skipsBlock = next % BLOCK_PORTS == 0 && !claim(port + BLOCK_PORTS - 1);
      if (!skipsBlock && Addresses.whyTaken(HOST, port).isEmpty()) {
        found.add(port);
      }
      next = (next + (skipsBlock ? BLOCK_PORTS : 1)) % (BLOCKS * BLOCK_PORTS);
    }
    return found;
  }

  private boolean claim(int port) {
    Socket claim = new Socket();
    try {
      claim.bind(new InetSocketAddress(HOST, port));
    } catch (IOException taken) {
      close(claim);
      return false;
    }
    claims.add(claim);
    if (claims.size() > MAX_CLAIMS) {
      close(claims.remove());
    }
    return true;
  }

  private static void close(Socket claim) {
    try {
      claim.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
