package synod.membership;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.paxos.Role;

/**
 * A node's name, addresses and roles, as a configuration or an epoch lists them.
 *
 * @param clientPort the port for all clients; 0 if it is not known
 * @param roles the roles that the node is meant to have. An acceptor votes only once an epoch gives
 *     it a {@linkplain Members#voterDisks vote}
 */
public record Member(String name, String host, int peerPort, int clientPort, Set<Role> roles) {

  /** The two kinds of members. {@link MemberRules} refuses other combinations of roles. */
  public enum Kind {
    /** A member with an acceptor, a learner and a gateway, and optionally a proposer. */
    VOTER,
    /** A member with a learner and without an acceptor. */
    REPLICA;

    /** The name in messages and in JSON. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Member {
    // The order of Set.copyOf differs between processes, which would change a seed's trace.
    Set<Role> ordered = EnumSet.noneOf(Role.class);
    ordered.addAll(roles);
    roles = Collections.unmodifiableSet(ordered);
  }

  public Address address() {
    return new Address(host, peerPort);
  }

  public boolean has(Role role) {
    return roles.contains(role);
  }

  public Kind kind() {
    return has(Role.ACCEPTOR) ? Kind.VOTER : Kind.REPLICA;
  }

  /** Returns this node with other roles. */
  public Member withRoles(Set<Role> other) {
    return new Member(name, host, peerPort, clientPort, other);
  }

  /** Returns this node with another host. */
  public Member withHost(String other) {
    return new Member(name, other, peerPort, clientPort, roles);
  }

  /** The base URL for clients, without a trailing slash. */
  public String url(boolean tls) {
    return url(tls, clientPort);
  }

  /** The peer address, formatted as a URL. */
  public String peerUrl(boolean tls) {
    return url(tls, peerPort);
  }

  private String url(boolean tls, int port) {
    return (tls ? "https://" : "http://") + Hosts.withPort(host, port);
  }

  void write(ByteWriter to) {
    to.string(name).string(host).varint(peerPort).varint(clientPort);
    to.varint(roles.stream().mapToInt(role -> 1 << role.ordinal()).sum());
  }

  static Member read(ByteReader from) {
    return new Member(
        from.string(), from.string(), from.intVarint(), from.intVarint(), roles(from.intVarint()));
  }

  private static Set<Role> roles(int bits) {
    return Arrays.stream(Role.values())
        .filter(role -> (bits >> role.ordinal() & 1) == 1)
        .collect(Collectors.toSet());
  }
}
