package synod.node.peer.akka;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.receptionist.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import synod.logging.Log;
import synod.node.message.Bundle;
import synod.node.runtime.NodeContext;

/**
 * Gives each peer a {@link Route} to the inbox that it has registered with the Receptionist, and
 * probes the routes that no message confirms. Used only by the {@link AkkaClusterActor}.
 *
 * <p>The Receptionist lists only members of this node's Akka cluster, which admits no restarted
 * node at its old address while another member is silent. Akka's remoting needs no membership, so
 * an inbox that has not been found in time is addressed by its path.
 */
final class InboxDirectory {
  static final ServiceKey<Bundle> KEY = ServiceKey.create(Bundle.class, "synod-inbox");

  /** How long a peer may be without a route before its inbox is addressed by its path. */
  static final Duration LISTING_TIMEOUT = Duration.ofSeconds(10);

  /** The interval between the probes of an idle route. They only keep the status current. */
  private static final Duration IDLE_PROBE = Duration.ofSeconds(30);

  private static final Log LOG = Log.of(InboxDirectory.class);

  private final NodeContext node;
  private final AkkaRoutes routes;
  private final ActorRefResolver resolver;
  private Set<ActorRef<Bundle>> listed = Set.of();

  /** Since when each peer has had no route, by its ticket, which a restart changes. */
  private final Map<Long, Long> missingSince = new HashMap<>();

  /** The inboxes that are addressed by their path, by the peer's ticket. */
  private final Map<Long, ActorRef<Bundle>> unlisted = new HashMap<>();

  InboxDirectory(NodeContext node, AkkaRoutes routes, ActorRefResolver resolver) {
    this.node = node;
    this.routes = routes;
    this.resolver = resolver;
  }

  void listed(Set<ActorRef<Bundle>> inboxes) {
    listed = inboxes;
  }

  /** Looks for the missing routes, and sends the probes that are due. */
  void check(List<AkkaPeer> peers) {
    List<Long> tickets = peers.stream().map(AkkaPeer::ticket).toList();
    missingSince.keySet().retainAll(tickets);
    unlisted.keySet().retainAll(tickets);
    for (AkkaPeer peer : peers) {
      Route route = routes.routeTo(peer.name());
      if (route == null) {
        inboxOf(peer).ifPresent(inbox -> routes.probe(peer, inbox));
      } else {
        missingSince.remove(peer.ticket());
        if (route.idleNanos() >= IDLE_PROBE.toNanos()) {
          routes.probe(peer, route.inbox());
        }
      }
    }
  }

  /** Anyone can register an inbox, so a ticket goes only to the address of its issuer. */
  private Optional<ActorRef<Bundle>> inboxOf(AkkaPeer peer) {
    long since = missingSince.computeIfAbsent(peer.ticket(), _ -> node.now());
    if (unlisted.containsKey(peer.ticket()) || node.now() - since >= LISTING_TIMEOUT.toNanos()) {
      return Optional.of(unlisted.computeIfAbsent(peer.ticket(), _ -> byPath(peer)));
    }
    return listed.stream().filter(inbox -> inbox.path().address().equals(peer.address())).findAny();
  }

  private ActorRef<Bundle> byPath(AkkaPeer peer) {
    LOG.info(
        "{} asks {} directly, because the Receptionist does not list it yet",
        node.name(),
        peer.name());
    return resolver.resolveActorRef(peer.address() + "/user/" + AkkaRoutes.INBOX_NAME);
  }
}
