package synod.node.security;

import java.util.Locale;

/** A permission of an HTTP API token. Every permission implies {@link #READ}. */
public enum Permission {
  /** Allows reading keys, status, digest and metrics. */
  READ,
  /** Allows changing keys and using sessions. */
  WRITE,
  /** Allows transferring leadership, setting log levels, and listing users and roles. */
  ADMIN,
  /** Allows stopping the node's roles and listing the stopped roles. */
  CHAOS,
  /** Allows membership changes. */
  MEMBERS,
  /** Allows copying all data: keys, their history and the sessions. */
  BACKUP;

  /** The name of this permission in the tokens file and in error messages. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
