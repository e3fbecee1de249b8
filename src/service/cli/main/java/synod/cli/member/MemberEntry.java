package synod.cli.member;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import synod.cli.io.JsonOutput;
import synod.cli.io.Launcher;
import synod.membership.Member;

/** One member in a {@link MemberList}. Changes to this entry are reflected in the list. */
record MemberEntry(ObjectNode json) {
  private static final String HEALTH = Launcher.CURRENT.adapt("\"synod health\"");

  String name() {
    return json.path("name").asText();
  }

  Member.Kind kind() {
    return Member.Kind.valueOf(json.path("kind").asText().toUpperCase(Locale.ROOT));
  }

  List<String> roles() {
    return JsonOutput.texts(json.path("roles"));
  }

  /** Whether the member is one of the acceptors over which quorums are counted. */
  boolean hasVote() {
    return json.hasNonNull("disk");
  }

  /** Whether the member is an acceptor that has not been given its vote yet. */
  boolean isJoining() {
    return kind() != Member.Kind.REPLICA && !hasVote();
  }

  /** Whether the member itself reports that it is voting and has not failed. */
  boolean isVoting() {
    return json.at("/state/votes").asBoolean()
        && !json.at("/state/failed").asBoolean()
        && !isIsolated();
  }

  private boolean isIsolated() {
    return List.of("fenced", "diverged").contains(json.at("/state/name").asText());
  }

  /** The disk that the member reports, if the vote belongs to another disk. */
  Optional<String> otherDisk() {
    return Optional.ofNullable(json.at("/state/disk").textValue())
        .filter(disk -> hasVote() && !disk.equals(json.path("disk").asText()));
  }

  boolean hasClientPorts() {
    return json.path("clientPort").asInt() != 0;
  }

  int etcdPort() {
    return json.path("etcdPort").asInt();
  }

  /** Makes the client port serve etcd's clients too. */
  void useOnePort() {
    json.put("etcdPort", json.path("clientPort").asInt());
  }

  String host() {
    return json.path("host").asText();
  }

  /** The client port that the member reports; 0 if it does not answer. */
  int reportedClientPort() {
    return json.at("/state/clientPort").asInt();
  }

  /** The Akka port that the member reports; 0 if it has no fixed port or does not answer. */
  int reportedAkkaPort() {
    return json.at("/state/akkaPort").asInt();
  }

  /** Sets one port for all clients, as etcd's flags do, unless the member's ports are recorded. */
  void defaultClientPorts(int port) {
    if (!hasClientPorts() && port != 0) {
      json.put("clientPort", port).put("etcdPort", port);
    }
  }

  /** Describes the state that the member reports. */
  String state() {
    JsonNode state = json.path("state");
    if (!state.isObject()) {
      return "no answer";
    }
    String name = state.path("name").asText().replace('_', ' ');
    long lag = state.path("slotsBehind").asLong();
    if (isIsolated()) {
      return name + "; see " + HEALTH;
    } else if (state.path("failed").asBoolean()) {
      return name + ", but a role has stopped permanently; see " + HEALTH;
    } else if (otherDisk().isPresent()) {
      return name + ", without the disk that has its vote; see " + HEALTH;
    }
    return lag == 0 ? name : name + ", " + lag + " slots behind";
  }

  void assign(List<String> roles) {
    roles.forEach(json.putArray("roles")::add);
  }

  /** Returns the roles of a new member. */
  static List<String> rolesOf(Member.Kind kind) {
    return switch (kind) {
      case VOTER -> List.of("acceptor", "proposer", "learner", "gateway");
      case REPLICA -> List.of("learner", "gateway");
      case WITNESS -> List.of("acceptor");
    };
  }

  /**
   * Returns the member's line for a cluster.conf file. A replica gets all roles, so that it can be
   * promoted without a restart.
   */
  String confLine(int akkaPort) {
    return "    { name = %s, host = \"%s\", peer-port = %d, akka-port = %d, client-port = %d%s, roles = %s }%n"
        .formatted(
            name(),
            host(),
            json.path("peerPort").asInt(),
            akkaPort,
            json.path("clientPort").asInt(),
            hasClientPorts() ? ", etcd-port = " + etcdPort() : "",
            rolesOf(kind() == Member.Kind.WITNESS ? Member.Kind.WITNESS : Member.Kind.VOTER));
  }
}
