package synod.cli.member;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.admin.http.MembersHandler.MemberJson;
import synod.admin.http.MembersHandler.StateJson;
import synod.cli.io.ProgramName;
import synod.cli.io.StateNames;
import synod.cli.io.Text;
import synod.membership.DiskLineage;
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
    return reported()
        .map(StateJson::disk)
        .filter(disk -> json.disk() != null && !DiskLineage.continues(disk, json.disk()));
  }

  boolean hasClientPort() {
    return json.clientPort() != 0;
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
    return with(name, host(), json.peerPort(), json.clientPort(), roles());
  }

  MemberEntry withAddress(String host, int peerPort, int clientPort) {
    return with(name(), host, peerPort, clientPort, roles());
  }

  MemberEntry withRoles(List<String> roles) {
    return with(name(), host(), json.peerPort(), json.clientPort(), roles);
  }

  private MemberEntry with(
      String name, String host, int peerPort, int clientPort, List<String> roles) {
    return new MemberEntry(
        new MemberJson(
            name, host, peerPort, clientPort, roles, json.kind(), json.disk(), json.state()));
  }

  /**
   * Returns the member as a request lists it.
   *
   * @param disk the disk that gets the vote; null to keep the recorded disk
   */
  MemberJson requested(@Nullable String disk) {
    return new MemberJson(
        name(), host(), json.peerPort(), json.clientPort(), roles(), null, disk, null);
  }

  /** Returns the roles of a new member. */
  static List<String> rolesOf(Member.Kind kind) {
    return switch (kind) {
      case VOTER -> List.of("acceptor", "proposer", "learner", "gateway");
      case REPLICA -> List.of("learner", "gateway");
    };
  }
}
