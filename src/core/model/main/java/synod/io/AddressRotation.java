package synod.io;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Chooses among the addresses of one host name, such as a headless service in Kubernetes. An
 * address stays in use until it fails or the name no longer has it, and then the next address takes
 * its turn. Thread-safe.
 */
public final class AddressRotation {
  /** The first address is in use. */
  private final Deque<InetAddress> addresses = new ArrayDeque<>();

  /**
   * Takes the result of a lookup, and returns the address to use. The order of known addresses is
   * kept, because a name server may shuffle them in every answer.
   *
   * @param found at least one address
   */
  public synchronized InetAddress update(List<InetAddress> found) {
    addresses.retainAll(found);
    found.stream().filter(address -> !addresses.contains(address)).forEach(addresses::add);
    return addresses.getFirst();
  }

  /** Returns the address to use; empty before the first {@link #update}. */
  public synchronized Optional<InetAddress> current() {
    return Optional.ofNullable(addresses.peekFirst());
  }

  /** Moves on to the next address, unless an earlier failure of this address has done so. */
  public synchronized void failed(InetAddress address) {
    if (address.equals(addresses.peekFirst())) {
      addresses.add(addresses.removeFirst());
    }
  }
}
