package synod.simulation.node;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.membership.Address;
import synod.membership.Membership;
import synod.membership.PeerReport;
import synod.simulation.base.Swarm;

/**
 * The report connections of one process, which behave like those of {@code ReportChannels}. The
 * process connects to its contacts, and back to the nodes that have it as a contact. Reports may be
 * lost or late, but arrive in order.
 */
public final class ReportLinks {
  /** Receives the events of the connections. */
  public interface Listener {
    void received(Address from, PeerReport report);

    void called(Address from);

    void disconnected(Address from);
  }

  private static final long RETRY = Membership.LISTEN * 2 / 5;

  private final World sim;
  private final Computer node;
  private final Listener membership;
  private final Map<Address, Link> outbound = new LinkedHashMap<>();
  private final List<Link> inbound = new ArrayList<>();
  private List<Address> contacts = List.of();
  private PeerReport latest;

  public ReportLinks(Computer node, Listener membership) {
    this.sim = node.sim();
    this.node = node;
    this.membership = membership;
  }

  /** One connection on which this process listens to an address. */
  private final class Link {
    final ReportLinks listener = ReportLinks.this;
    final Computer target;
    final boolean callsBack;

    /** The process at the other end; null until it has accepted the connection. */
    ReportLinks source;

    long sent;
    long received;

    Link(Computer target, boolean callsBack) {
      this.target = target;
      this.callsBack = callsBack;
    }

    boolean isOpen() {
      return outbound.get(target.address()) == this;
    }

    void connectUntilAccepted() {
      if (isOpen() && source == null) {
        connect();
        node.later(RETRY, this::connectUntilAccepted);
      }
    }

    void connect() {
      if (source == null && target.isUp() && !sim.network().isCut(target, node)) {
        sim.network()
            .carry(node, target, this, () -> target.here(() -> target.links().accept(this)));
      }
    }

    void send(PeerReport report) {
      long number = ++sent;
      sim.network()
          .carry(
              target,
              node,
              report,
              () ->
                  node.here(
                      () -> {
                        if (isOpen() && number > received) {
                          received = number;
                          membership.received(target.address(), report);
                        }
                      }));
    }

    /** The listener notices that the connection has ended, and connects again. */
    void breakAfter(long delay) {
      node.later(
          delay,
          () -> {
            if (isOpen()) {
              close();
              update();
              membership.disconnected(target.address());
            }
          });
    }

    void close() {
      outbound.remove(target.address(), this);
      if (source != null && source.inbound.remove(this)) {
        target.here(source::update);
      }
    }
  }

  public void contact(List<Address> addresses) {
    if (!addresses.equals(contacts)) {
      contacts = addresses;
      update();
    }
  }

  public void publish(PeerReport report) {
    latest = report;
    inbound.forEach(link -> link.send(latest));
  }

  /** The latest report of this process; null if there is none. */
  PeerReport latest() {
    return latest;
  }

  private void accept(Link link) {
    if (!link.isOpen() || link.source != null) {
      return;
    }
    link.source = this;
    inbound.add(link);
    if (latest != null) {
      link.send(latest);
    }
    Address caller = link.listener.node.address();
    if (!link.callsBack) {
      membership.called(caller);
    }
    if (outbound.containsKey(caller)) {
      outbound.get(caller).connect();
    }
    update();
  }

  private void update() {
    if (!node.isUp() || node.links() != this) {
      return;
    }
    Set<Address> wanted = new LinkedHashSet<>(contacts);
    inbound.stream()
        .filter(link -> !link.callsBack && sim.mutant().callsBack())
        .forEach(link -> wanted.add(link.listener.node.address()));
    for (Link link : List.copyOf(outbound.values())) {
      Address address = link.target.address();
      if (!wanted.contains(address) || link.callsBack == contacts.contains(address)) {
        link.close();
      }
    }
    for (Address address : wanted) {
      if (!outbound.containsKey(address)) {
        Link link = new Link(sim.node(address.host()), !contacts.contains(address));
        outbound.put(address, link);
        link.connectUntilAccepted();
      }
    }
  }

  /** Resets the connection on which another node listens to this process. */
  void reset(Computer listener) {
    inbound.stream()
        .filter(link -> link.listener.node == listener)
        .forEach(link -> link.breakAfter(Swarm.MILLI));
  }

  /** Ends all connections. A listener that gets no reset notices only the silence. */
  void end(long silence) {
    List.copyOf(outbound.values()).forEach(Link::close);
    inbound.forEach(link -> link.breakAfter(silence));
  }
}
