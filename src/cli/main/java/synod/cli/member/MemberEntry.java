package synod.cli.member;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import synod.cli.io.JsonOutput;

/** One member in a {@link MemberList}. Changes to this entry are reflected in the list. */
public record MemberEntry(ObjectNode json) {
  String name() {
    return json.path("name").asText();
  }

  /** Whether the configuration makes this member an acceptor. */
  boolean hasVote() {
    return JsonOutput.texts(json.path("roles")).contains("acceptor");
  }

  /** Whether the member itself reports that it is voting and has not failed. */
  boolean isVoting() {
    return json.at("/state/votes").asBoolean() && !json.at("/state/failed").asBoolean();
  }

  /** Whether the disk ID that the member reports differs from its registered disk ID. */
  boolean hasOtherDisk() {
    return json.path("state").isObject() && !json.at("/state/disk").equals(json.path("disk"));
  }

  boolean hasClientPorts() {
    return json.path("clientPort").asInt() != 0;
  }

  /** Describes the state that the member reports. */
  String state() {
    JsonNode state = json.path("state");
    if (!state.isObject()) {
      return "no answer";
    } else if (hasVote() && !state.path("votes").asBoolean()) {
      return hasOtherDisk()
          ? "has lost its data; it repairs itself unless synod.auto-join is off, see synod health"
          : "up, but hasn't learned of its vote yet";
    } else if (state.path("failed").asBoolean()) {
      return "a role has stopped permanently; its /health/live says why";
    }
    long lag = state.path("slotsBehind").asLong();
    return lag == 0 ? "up" : "up, " + lag + " slots behind";
  }

  void giveVote() {
    assign("acceptor", "proposer", "learner", "gateway");
  }

  /**
   * Sets the member's roles, and clears its disk ID so that the cluster registers the member's
   * current disk.
   */
  void assign(String... roles) {
    List.of(roles).forEach(json.putArray("roles")::add);
    json.putNull("disk");
  }

  /**
   * Returns the member's line for a cluster.conf file. The line assigns all roles to the member.
   */
  String confLine() {
    return "    { name = %s, host = \"%s\", peer-port = %d, client-port = %d%s, roles = [acceptor, proposer, learner, gateway] }%n"
        .formatted(
            name(),
            json.path("host").asText(),
            json.path("peerPort").asInt(),
            json.path("clientPort").asInt(),
            hasClientPorts() ? ", etcd-port = " + json.path("etcdPort").asInt() : "");
  }
}
