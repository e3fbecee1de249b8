package synod.node.peer.channel;

import static java.util.Objects.requireNonNull;

import io.netty.channel.Channel;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import synod.membership.Address;
import synod.model.bytes.ByteWriter;

/**
 * Carries the reports of the membership protocol. A node connects to each address that it needs to
 * hear from, and the node there sends its reports on that connection. A report therefore always
 * comes from a verified address, and never waits behind the data on the {@link PeerChannels}.
 *
 * <p>A node also connects back to unknown nodes that connect to it, because they may know more
 * about it than its own disk does. Thread-safe.
 */
public final class ReportChannels {
  /** Maximum size of an encoded report. */
  static final int MAX_REPORT_BYTES = 256 << 10;

  /**
   * Maximum number of connections that name the same known address: the peer and one stray process.
   */
  static final int MAX_PER_CONTACT = 2;

  /** Maximum number of connections from all unknown addresses together. */
  static final int MAX_UNKNOWN = 32;

  /** Receives the events of the connections, on the loop's thread. */
  public interface Listener {
    /**
     * @throws synod.model.bytes.CodecException if the report is malformed, which ends the
     *     connection
     */
    void reported(Address from, byte[] report);

    /** The connection to an address has ended. */
    default void disconnected(Address from) {}

    /** A node that needs this node's reports has connected, and names this address as its own. */
    default void called(Address from) {}
  }

  final PeerPort port;
  final Listener listener;
  final long silenceNanos;
  final Map<Address, String> refusals = new ConcurrentHashMap<>();
  private final Address self;
  private final String fingerprint;

  // These fields are confined to the loop's thread.
  private final Map<Address, ReportConnection> outbound = new HashMap<>();
  private final Map<Channel, ReportSubscription> inbound = new LinkedHashMap<>();
  private final Map<Address, ConnectionLimit> known = new HashMap<>();
  private final ConnectionLimit unknown = new ConnectionLimit(MAX_UNKNOWN);
  private List<Address> contacts = List.of();
  private byte @Nullable [] latest;

  /**
   * @param silenceNanos the time without a report after which a connection is replaced
   */
  public ReportChannels(
      PeerPort port, Address self, String fingerprint, long silenceNanos, Listener listener) {
    this.port = port;
    this.self = self;
    this.fingerprint = fingerprint;
    this.silenceNanos = silenceNanos;
    this.listener = listener;
  }

  /** A read-only, thread-safe view of why the nodes at some addresses refuse this node. */
  public Map<Address, String> refusals() {
    return Collections.unmodifiableMap(refusals);
  }

  /** Sets the addresses from which this node needs reports. */
  public void contact(List<Address> addresses) {
    port.loop()
        .execute(
            () -> {
              contacts = addresses;
              known.keySet().retainAll(addresses);
              update();
            });
  }

  /**
   * Sends a report to the connected nodes, and to each node that connects before the next report.
   */
  public void publish(byte[] report) {
    byte[] frame = new ByteWriter().oneByte(Frame.REPORT).raw(report).toBytes();
    port.loop()
        .execute(
            () -> {
              latest = frame;
              List.copyOf(inbound.keySet()).forEach(this::sendLatest);
            });
  }

  /** A node that does not read misses reports, so that it cannot use up memory. */
  private void sendLatest(Channel connection) {
    if (latest != null && connection.isWritable()) {
      port.loop().write(connection, latest);
    }
  }

  /** Takes over an inbound connection, or notes that its subscription has changed. */
  void subscribed(Channel connection, ReportSubscription subscription) {
    ReportSubscription before = inbound.put(connection, subscription);
    if (before == null) {
      port.identified(connection);
      connection
          .closeFuture()
          .addListener(
              closed -> {
                inbound.remove(connection);
                update();
              });
      (contacts.contains(subscription.from())
              ? known.computeIfAbsent(
                  subscription.from(), any -> new ConnectionLimit(MAX_PER_CONTACT))
              : unknown)
          .add(connection);
      sendLatest(connection);
      if (!subscription.callsBack() && !subscription.from().equals(self)) {
        listener.called(subscription.from());
      }
      Optional.ofNullable(outbound.get(subscription.from())).ifPresent(ReportConnection::retryNow);
    }
    update();
  }

  private void update() {
    Set<Address> wanted = new HashSet<>(contacts);
    inbound.values().stream()
        .filter(subscription -> !subscription.callsBack())
        .forEach(subscription -> wanted.add(subscription.from()));
    wanted.remove(self);
    for (Address address : List.copyOf(outbound.keySet())) {
      if (!wanted.contains(address)) {
        requireNonNull(outbound.remove(address)).close();
      }
    }
    for (Address address : wanted) {
      ReportSubscription subscription =
          new ReportSubscription(fingerprint, self, !contacts.contains(address));
      outbound
          .computeIfAbsent(address, any -> new ReportConnection(this, address, subscription))
          .update(subscription);
    }
  }
}
