package synod.node.security;

import java.util.Locale;

/** A permission of a token for the HTTP interface. Each of the others includes {@link #READ}. */
public enum Permission {
  /** To read keys, status, digest and metrics. */
  READ,
  /** To change keys and to use sessions. */
  WRITE,
  /** To move leadership, to set log levels, and to list users and roles. */
  ADMIN,
  /** To stop roles of the node, and to see what is stopped. */
  CHAOS,
  /** To change the members of the cluster. */
  MEMBERS,
  /** To copy everything: all keys, their history and the sessions. */
  BACKUP;

  /** The name used in tokens files and messages. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
