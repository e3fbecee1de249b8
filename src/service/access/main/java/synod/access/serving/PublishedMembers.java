package synod.access.serving;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.request.Outcome;
import synod.node.NodeApi;
import synod.node.health.NodeMonitor;
import synod.paxos.Role;
import synod.store.MemberAttributes;

/**
 * The client URLs of the members that were started with etcd's flags. Each member publishes its
 * URLs through the replicated log, so that they remain available while the member is down.
 */
public final class PublishedMembers {
  private static final Duration RETRY = Duration.ofMillis(250);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * @param servesHttp whether the client URLs serve Synod's HTTP API too
   */
  public record Attributes(List<String> clientUrls, boolean servesHttp) {}

  private final long revision;
  private final @Nullable String clusterId;
  private final SortedMap<String, Attributes> byNode = new TreeMap<>();

  /** Ignores attributes that were restored from the backup of another cluster. */
  PublishedMembers(MemberAttributes stored, @Nullable String clusterId) {
    this.revision = stored.revision();
    this.clusterId = clusterId;
    ByteReader from = new ByteReader(stored.encoded());
    if (revision > 0 && from.string().equals(clusterId)) {
      for (int left = from.intVarint(); left > 0; left--) {
        byNode.put(
            from.string(), new Attributes(from.list(ByteReader::string), from.varint() != 0));
      }
    }
  }

  /** Reads this node's replica. Does not block. */
  public static PublishedMembers read(NodeApi nodeApi) {
    return new PublishedMembers(
        nodeApi.views().attributes(), nodeApi.monitor().summary().clusterId());
  }

  public Optional<Attributes> of(String node) {
    return Optional.ofNullable(byNode.get(node));
  }

  /**
   * Returns the host and port at which a member serves Synod's HTTP API with the given scheme, if
   * they are known. The configuration has no client port for other members that were started with
   * etcd's flags.
   */
  public Optional<String> httpAddress(Member node, String scheme) {
    Attributes published = byNode.get(node.name());
    if (published == null) {
      return Optional.of(Hosts.withPort(node.host(), node.clientPort()))
          .filter(address -> node.clientPort() != 0);
    }
    return published.clientUrls().stream()
        .map(URI::create)
        .filter(url -> published.servesHttp() && url.getScheme().equals(scheme))
        .map(URI::getAuthority)
        .findFirst();
  }

  /**
   * Returns the port of a member's first published URL, or else its recorded port; 0 if unknown.
   */
  public int clientPort(Member node) {
    return of(node.name()).stream()
        .flatMap(published -> published.clientUrls().stream())
        .map(url -> URI.create(url).getPort())
        .filter(port -> port > 0)
        .findFirst()
        .orElse(node.clientPort());
  }

  /**
   * Returns the command that sets a node's attributes and deletes the attributes of removed nodes.
   */
  Command.SetMemberAttributes with(String node, Attributes attributes, List<String> removed) {
    SortedMap<String, Attributes> next = new TreeMap<>(byNode);
    removed.forEach(next::remove);
    next.put(node, attributes);
    ByteWriter to = new ByteWriter().string(requireNonNull(clusterId)).varint(next.size());
    next.forEach(
        (name, each) ->
            to.string(name)
                .list(each.clientUrls(), ByteWriter::string)
                .varint(each.servesHttp() ? 1 : 0));
    return new Command.SetMemberAttributes(revision, to.toBytes());
  }

  /**
   * Publishes this node's attributes once the node is ready. Retries until the attributes appear in
   * the local replica. Thread-safe.
   */
  public static void publish(SharedResources resources, Attributes attributes) {
    if (!resources.nodeApi().config().has(Role.GATEWAY)) {
      return;
    }
    NodeMonitor monitor = resources.nodeApi().monitor();
    monitor
        .waiters()
        .until(() -> monitor.summary().ready() && monitor.access().hasBeenCurrent())
        .thenRunAsync(() -> submitIfMissing(resources, attributes), resources.loop()::next);
  }

  private static void submitIfMissing(SharedResources resources, Attributes attributes) {
    NodeApi nodeApi = resources.nodeApi();
    String self = nodeApi.config().self().name();
    PublishedMembers current = read(nodeApi);
    if (!current.of(self).equals(Optional.of(attributes))) {
      List<String> removed =
          nodeApi.monitor().members().former().stream().map(Member::name).toList();
      Command publish = current.with(self, attributes, removed);
      resources
          .store()
          .write(Principal.NODE, publish, null, TIMEOUT)
          .whenComplete(
              (outcome, failure) -> {
                // A command that was written has no effect if another member published first.
                Duration pause = outcome instanceof Outcome.Written ? Duration.ZERO : RETRY;
                resources.loop().after(pause, () -> publish(resources, attributes));
              });
    }
  }
}
