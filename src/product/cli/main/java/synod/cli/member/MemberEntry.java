package synod.cli.member;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.cli.io.ProgramName;
import synod.cli.io.StateNames;
import synod.cli.io.Text;
import synod.http.admin.MembersHandler.MemberJson;
import synod.http.admin.MembersHandler.StateJson;
import synod.membership.Member;

/** One member in a {@link MemberList}. */
record MemberEntry(MemberJson json) {
  private static final String HEALTH = ProgramName.CURRENT.adapt("\"synod health\"");

  String name() {
    return json.name();
  }

  Member.Kind kind() {
    return Member.Kind.valueOf(requireNonNull(json.kind()).toUpperCase(Locale.ROOT));
  }

  List<String> roles() {
    return json.roles();
  }

  /** Whether the member is one of the acceptors over which quorums are counted. */
  boolean hasVote() {
    return json.disk() != null;
  }

  /** Whether the member is an acceptor that has not been given its vote yet. */
  boolean isJoining() {
    return kind() != Member.Kind.REPLICA && !hasVote();
  }

  /** Whether the member itself reports that it is voting and has not failed. */
  boolean isVoting() {
    return reported()
        .filter(state -> state.votes() && !state.failed() && !isIsolated(state))
        .isPresent();
  }

  private static boolean isIsolated(StateJson state) {
    return List.of("fenced", "diverged").contains(state.name());
  }

  /** The state that the member reports; empty if it does not answer. */
  private Optional<StateJson> reported() {
    return Optional.ofNullable(json.state());
  }

  /** The disk that the member reports, if the vote belongs to another disk. */
  Optional<String> otherDisk() {
    return reported().map(StateJson::disk).filter(disk -> hasVote() && !disk.equals(json.disk()));
  }

  boolean hasClientPorts() {
    return json.clientPort() != 0;
  }

  int etcdPort() {
    return json.etcdPort();
  }

  /** Makes the client port serve etcd's clients too. */
  MemberEntry withOnePort() {
    return withAddress(host(), json.peerPort(), json.clientPort(), json.clientPort());
  }

  String host() {
    return json.host();
  }

  /** The client port that the member reports; 0 if it does not answer. */
  int reportedClientPort() {
    return reported().map(StateJson::clientPort).orElse(0);
  }

  /** The Akka port that the member reports; 0 if it has no fixed port or does not answer. */
  int reportedAkkaPort() {
    return reported().map(StateJson::akkaPort).orElse(0);
  }

  /** Sets one port for all clients, as etcd's flags do, unless the member's ports are recorded. */
  MemberEntry withDefaultClientPorts(int port) {
    return hasClientPorts() || port == 0 ? this : withAddress(host(), json.peerPort(), port, port);
  }

  /** Describes the state of membership that the member reports. */
  String state() {
    return reported().map(state -> state.name().replace('_', ' ')).orElse(StateNames.UNREACHABLE)
        + remark();
  }

  /** Returns the text that follows the member's state: its lag, or where to find advice. */
  String remark() {
    StateJson state = json.state();
    if (state == null) {
      return "";
    } else if (isIsolated(state) || state.failed()) {
      return "; see " + HEALTH;
    } else if (otherDisk().isPresent()) {
      return ", not voting, because its data directory was replaced; see " + HEALTH;
    }
    return state.slotsBehind() == 0
        ? ""
        : ", " + Text.count(state.slotsBehind(), "slot") + " behind";
  }

  MemberEntry withName(String name) {
    return with(name, host(), json.peerPort(), json.clientPort(), etcdPort(), roles());
  }

  MemberEntry withAddress(String host, int peerPort, int clientPort, int etcdPort) {
    return with(name(), host, peerPort, clientPort, etcdPort, roles());
  }

  MemberEntry withRoles(List<String> roles) {
    return with(name(), host(), json.peerPort(), json.clientPort(), etcdPort(), roles);
  }

  private MemberEntry with(
      String name, String host, int peerPort, int clientPort, int etcdPort, List<String> roles) {
    return new MemberEntry(
        new MemberJson(
            name,
            host,
            peerPort,
            clientPort,
            etcdPort,
            roles,
            json.kind(),
            json.disk(),
            json.state()));
  }

  /**
   * Returns the member as a request lists it.
   *
   * @param disk the disk that gets the vote; null to keep the recorded disk
   */
  MemberJson requested(@Nullable String disk) {
    return new MemberJson(
        name(), host(), json.peerPort(), json.clientPort(), etcdPort(), roles(), null, disk, null);
  }

  /** Returns the roles of a new member. */
  static List<String> rolesOf(Member.Kind kind) {
    return switch (kind) {
      case VOTER -> List.of("acceptor", "proposer", "learner", "gateway");
      case REPLICA -> List.of("learner", "gateway");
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
            json.peerPort(),
            akkaPort,
            json.clientPort(),
            hasClientPorts() ? ", etcd-port = " + etcdPort() : "",
            rolesOf(Member.Kind.VOTER));
  }
}
