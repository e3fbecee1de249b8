package synod.platform.io;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses among the addresses of one host name, such as a headless service in Kubernetes. An
 * address stays in use until it fails or the name no longer has it, and then the next address takes
 * its turn.
 *
 * <p>The address that worked last is remembered. It fails while its server restarts, but is still
 * the best guess, whereas the next address may drop all packets. Thread-safe.
 */
public final class AddressRotation {
  /** The first address is in use. */
  private final Deque<InetAddress> addresses = new ArrayDeque<>();

  private Optional<InetAddress> lastWorking = Optional.empty();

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

  /** Returns the first address that is not excluded, and gives it the last turn. */
  public synchronized Optional<InetAddress> nextExcept(Set<InetAddress> excluded) {
    Optional<InetAddress> next =
        addresses.stream().filter(address -> !excluded.contains(address)).findFirst();
    next.ifPresent(
        address -> {
          addresses.remove(address);
          addresses.add(address);
        });
    return next;
  }

  /** Records that the server was reached at an address. */
  public synchronized void worked(InetAddress address) {
    lastWorking = Optional.of(address);
  }

  /** Records that an address accepts connections but does not answer, so it is no good guess. */
  public synchronized void hangs(InetAddress address) {
    lastWorking = lastWorking.filter(last -> !last.equals(address));
  }

  /** Returns the address that worked last, unless the name no longer has it. */
  public synchronized Optional<InetAddress> lastWorking() {
    return lastWorking.filter(addresses::contains);
  }

  /** Uses the address that worked last again. The other addresses keep their order. */
  public synchronized void returnToLastWorking() {
    lastWorking()
        .ifPresent(
            address -> {
              addresses.remove(address);
              addresses.addFirst(address);
            });
  }

  /** Returns whether the latest lookup has found an address. */
  public synchronized boolean contains(InetAddress address) {
    return addresses.contains(address);
  }
}
