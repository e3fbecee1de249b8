package synod.http;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.kv.AccessControl;
import synod.kv.Principal;
import synod.node.AccessTokens;
import synod.node.NodeServices;
import synod.node.NodeStatus;
import synod.node.Permission;

/**
 * Finds out who sends a request and what he may do: the one place that all interfaces ask. Belongs
 * to the event loop.
 *
 * <p>There are two kinds of tokens. Those of the node's configuration have permissions, and users
 * and roles don't restrict them. Users get theirs for a password; what they may do with keys is
 * decided by their roles.
 */
public final class Callers {
  private static final Set<Permission> ALL = Set.of(Permission.values());

  /**
   * For others than the root user, once there are users: who is a member is no business of theirs.
   */
  private static final Set<Permission> ALL_BUT_MEMBERS =
      Stream.of(Permission.values())
          .filter(permission -> permission != Permission.MEMBERS)
          .collect(Collectors.toUnmodifiableSet());

  /** What plain users may do at a node that has tokens, if their roles allow it. */
  private static final Set<Permission> OF_USERS = Set.of(Permission.READ, Permission.WRITE);

  private final Optional<AccessTokens> tokens;
  private final NodeStatus status;
  private final UserTokens userTokens;
  private final Passwords passwords;

  /**
   * @param permissions what he may do with the node; none if he must show a token first
   * @param principal decides what he may do with keys
   */
  public record Caller(Set<Permission> permissions, Principal principal) {}

  /**
   * @param loop the event loop
   */
  Callers(NodeServices services, Executor loop) {
    passwords = new Passwords(loop);
    tokens = services.config().security().tokens();
    status = services.status();
    userTokens =
        new UserTokens(
            services.config().security().userTokenTtl(),
            System::currentTimeMillis,
            () -> status.view().clusterId());
  }

  /** Somebody who shows nothing. */
  public Caller stranger() {
    Set<Permission> open = status.access().isEnabled() ? ALL_BUT_MEMBERS : ALL;
    return new Caller(tokens.isPresent() ? Set.of() : open, Principal.NOBODY);
  }

  /**
   * Somebody who shows a token.
   *
   * @return empty if nobody has that token
   */
  public Optional<Caller> withToken(String token) {
    Set<Permission> configured = tokens.map(known -> known.of(token)).orElse(Set.of());
    if (!configured.isEmpty()) {
      return Optional.of(new Caller(configured, Principal.NODE));
    }
    AccessControl access = status.access();
    if (!access.isEnabled()) {
      // Without tokens of either kind it doesn't matter what is shown.
      return tokens.isPresent() ? Optional.empty() : Optional.of(stranger());
    }
    return Optional.of(userTokens.of(token, access))
        .filter(user -> access.judge(user) == AccessControl.Verdict.ALLOWED)
        .map(this::user);
  }

  /** Somebody whose certificate has this name; empty if there is no such user. */
  public Optional<Caller> withName(String name) {
    AccessControl access = status.access();
    return access.isEnabled() && access.users().containsKey(name)
        ? Optional.of(user(new Principal(name, access.users().get(name).since())))
        : Optional.empty();
  }

  private Caller user(Principal user) {
    Set<Permission> plain = tokens.isPresent() ? OF_USERS : ALL_BUT_MEMBERS;
    return new Caller(status.access().isUnrestricted(user) ? ALL : plain, user);
  }

  /**
   * How somebody's try to log in ended.
   *
   * @param token null without {@link Result#WELCOME}
   */
  public record Login(Result result, String token) {
    public enum Result {
      WELCOME,
      /** There is no such user, or the password is not his. */
      WRONG,
      /** Too many passwords are being compared already. */
      BUSY,
      /** Users and roles are not enabled. */
      NO_USERS
    }

    private static Login failed(Result result) {
      return new Login(result, null);
    }
  }

  /**
   * Compares the password of somebody who claims to be a user, by the users that this node knows
   * now. All interfaces share the limits on that.
   *
   * @param client the address that asks
   */
  public CompletionStage<Login> login(String name, String password, String client) {
    AccessControl before = status.access();
    if (!before.isEnabled()) {
      return CompletableFuture.completedFuture(Login.failed(Login.Result.NO_USERS));
    }
    AccessControl.User user = before.users().get(name);
    Principal claimed = new Principal(name, user == null ? -1 : user.since());
    return passwords
        .matches(password, claimed, user == null ? "" : user.passwordHash(), client)
        .thenApply(
            matches -> {
              AccessControl access = status.access();
              if (matches.isEmpty()) {
                return Login.failed(Login.Result.BUSY);
              }
              return matches.get() && access.judge(claimed) == AccessControl.Verdict.ALLOWED
                  ? new Login(Login.Result.WELCOME, userTokens.issue(claimed, access))
                  : Login.failed(Login.Result.WRONG);
            });
  }

  /** Hashes passwords, also new ones. */
  public Passwords passwords() {
    return passwords;
  }

  /** Whether users and roles are enabled. */
  public boolean hasUsers() {
    return status.access().isEnabled();
  }

  /** Whether somebody may do what every user may. */
  AccessControl.Verdict judge(Principal principal) {
    return status.access().judge(principal);
  }

  /** Whether neither users nor roles restrict somebody. */
  boolean isUnrestricted(Principal principal) {
    return status.access().isUnrestricted(principal);
  }
}
