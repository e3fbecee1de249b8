package synod.access.users;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import synod.access.log.AuditLog;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;
import synod.node.security.AccessTokens;
import synod.node.security.Permission;
import synod.node.state.AuthState;

/**
 * The sender of one request or stream. Every check uses the current tokens and users, so that a
 * stream can be checked repeatedly while it is open. The one exception is the expiry of a user's
 * token, which only prevents new requests. Thread-safe.
 */
public final class Caller {
  /** The result of a check. */
  public enum Decision {
    ALLOWED,
    /** Authentication is enabled, and the caller has presented no credentials. */
    NO_USER,
    /** The token is missing, unknown, revoked or expired. */
    INVALID_TOKEN,
    DENIED,
    /** The node does not know the current users; the caller should retry, or ask another node. */
    NOT_KNOWN
  }

  private final AuthState authState;
  private final Optional<AccessTokens> tokens;
  private final String token;
  private final Principal owner;
  private final Supplier<String> certificateName;

  // Only these facts from the time the request arrived are kept. Otherwise, every stream could
  // retain its own version of all users and roles.
  private final boolean wasEnabled;
  private final boolean arrivedWithInvalidToken;
  private final byte[] initialTokenKey;

  /**
   * @param token empty if the caller has presented none
   * @param owner the token's owner: a user, {@link Principal#NODE} for a token from the
   *     configuration, or {@link Principal#NOBODY}
   */
  Caller(
      AuthState authState,
      AccessControl initial,
      Optional<AccessTokens> tokens,
      String token,
      Principal owner,
      Supplier<String> certificateName) {
    this.authState = authState;
    this.tokens = tokens;
    this.token = token;
    this.owner = owner;
    this.certificateName = certificateName;
    wasEnabled = initial.isEnabled();
    arrivedWithInvalidToken =
        !token.isEmpty() && initial.authorize(owner) != AccessControl.Verdict.ALLOWED;
    initialTokenKey = initial.tokenKey();
  }

  /** The identity used to check key permissions against users and roles. */
  public Principal principal() {
    AccessControl access = authState.control();
    if (!token.isEmpty() || !access.isEnabled()) {
      return owner;
    }
    String name = certificateName.get();
    AccessControl.User user = access.users().get(name);
    return user == null ? Principal.NOBODY : new Principal(name, user.credentialRevision());
  }

  /** Whether the caller has no valid credentials and the node accepts requests without them. */
  public boolean isAnonymous() {
    return !needsToken() && principal().equals(Principal.NOBODY);
  }

  /** Whether the caller has valid credentials, or needs none to read keys. */
  public boolean isAuthenticated() {
    Decision decision = check(Requirement.READ_KEYS);
    return decision == Decision.ALLOWED || decision == Decision.DENIED;
  }

  /** Whether users were enabled when the request arrived, and its token was already invalid. */
  public boolean arrivedWithInvalidToken() {
    return arrivedWithInvalidToken;
  }

  /** Decides whether the caller meets a requirement now. */
  public Decision check(Requirement needed) {
    if (needed == Requirement.NONE) {
      return Decision.ALLOWED;
    }
    if (owner.equals(Principal.NODE)) {
      Set<Permission> granted = permissions();
      if (granted.containsAll(needed.permissions())) {
        return Decision.ALLOWED;
      }
      return granted.isEmpty() ? Decision.INVALID_TOKEN : Decision.DENIED;
    }
    if (needed.level() == Requirement.Level.ANYONE && !needsToken()) {
      return Decision.ALLOWED;
    }
    if (authState.isOutdated()) {
      return Decision.NOT_KNOWN;
    }
    // The order of these two reads matters, because the replica publishes its users before it is
    // marked as up to date.
    boolean isKnown = authState.isKnown();
    AccessControl access = authState.control();
    if (access.isEnabled()) {
      return checkUser(needed.level(), access);
    }
    if (needsToken()) {
      // The token may belong to a user that this replica does not know about yet.
      boolean mayBeUser = !isKnown && !token.isEmpty();
      return mayBeUser ? Decision.NOT_KNOWN : Decision.INVALID_TOKEN;
    }
    // A node without a cluster has nobody from whom it could learn about users.
    return isKnown
            || needed == Requirement.BOOTSTRAP
            || (needed.isCheckedByStore() && token.isEmpty())
        ? Decision.ALLOWED
        : Decision.NOT_KNOWN;
  }

  /** Whether a stream that was admitted earlier may continue. */
  public boolean mayContinue(Requirement needed) {
    boolean hasLostCredentials =
        !wasEnabled && authState.control().authorize(principal()) != AccessControl.Verdict.ALLOWED;
    return !hasLostCredentials && check(needed) == Decision.ALLOWED;
  }

  private Decision checkUser(Requirement.Level level, AccessControl access) {
    Principal user = principal();
    boolean isUser = access.authorize(user) == AccessControl.Verdict.ALLOWED;
    boolean isOpen = level == Requirement.Level.UNAUTHENTICATED && !needsToken();
    // A token that becomes invalid later must still end its stream, which may have watches.
    if (isOpen && !isUser && (token.isEmpty() || arrivedWithInvalidToken)) {
      return Decision.ALLOWED;
    }
    if (!token.isEmpty() && !(isUser && Arrays.equals(initialTokenKey, access.tokenKey()))) {
      return Decision.INVALID_TOKEN;
    }
    if (!isUser) {
      return Decision.NO_USER;
    }
    return level != Requirement.Level.ROOT || access.isUnrestricted(user)
        ? Decision.ALLOWED
        : Decision.DENIED;
  }

  /**
   * Returns the permissions of the caller's token if it comes from the node's configuration.
   * Returns all permissions for any other caller.
   */
  public Set<Permission> permissions() {
    return owner.equals(Principal.NODE)
        ? tokens.orElseThrow().of(token)
        : Set.of(Permission.values());
  }

  /** Whether a token from the configuration allows writes. The store checks those of a user. */
  public boolean mayWrite() {
    return permissions().containsAll(Requirement.WRITE_KEYS.permissions());
  }

  private boolean needsToken() {
    return tokens.isPresent() && tokens.get().areRequired();
  }

  /** Names the caller for the log, without any secret. */
  @Override
  public String toString() {
    Principal principal = principal();
    if (principal.equals(Principal.NODE)) {
      return "a token of the configuration";
    }
    if (principal.equals(Principal.NOBODY)) {
      return token.isEmpty() ? "an anonymous client" : "a client with an invalid token";
    }
    return "user " + AuditLog.quoted(principal.user());
  }
}
