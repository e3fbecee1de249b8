package synod.node.peer.akka;

import java.util.Set;

/**
 * The Synod process behind a member of the Akka cluster. A member announces it as one of its Akka
 * roles, because a restarted node may have the same address as its predecessor, or another one.
 *
 * @param id the process's incarnation
 */
record AkkaProcess(String node, long id) {
  /** The role that announces this process. */
  String role() {
    return "process:" + id + ":" + node;
  }

  /** Reads a member's roles. A member that is not a Synod node has an empty name. */
  static AkkaProcess of(Set<String> roles) {
    return roles.stream()
        .filter(role -> role.matches("process:[0-9]{1,19}:.+"))
        .map(role -> role.split(":", 3))
        .map(parts -> new AkkaProcess(parts[2], Long.parseUnsignedLong(parts[1])))
        .findFirst()
        .orElse(new AkkaProcess("", 0));
  }
}
