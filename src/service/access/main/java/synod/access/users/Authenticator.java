package synod.access.users;

import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.access.log.AuditLog;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.request.Outcome;
import synod.node.NodeApi;
import synod.node.security.AccessTokens;
import synod.node.security.AllowedNames;
import synod.node.state.AuthState;

/**
 * Authenticates callers for all APIs. Confined to the event loop.
 *
 * <p>There are two kinds of tokens. Tokens from the node's configuration carry permissions and are
 * not restricted by roles. Users get a token by logging in, and their roles determine what they may
 * do.
 */
public final class Authenticator {
  private static final int TOKEN_KEY_BYTES = 32;
  private static final Duration TOKEN_KEY_TIMEOUT = Duration.ofSeconds(5);
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Store store;
  private final Executor loop;
  private final Optional<AccessTokens> tokens;
  private final AuthState authState;
  private final UserTokens userTokens;
  private final Duration tokenTtl;
  private final Passwords passwords;
  private final AuditLog audit;

  /**
   * @param loop queues a task on the event loop
   */
  public Authenticator(NodeApi nodeApi, Store store, Executor loop, AuditLog audit) {
    tokenTtl = nodeApi.config().security().userTokenTtl();
    this.store = store;
    this.loop = loop;
    this.audit = audit;
    passwords = new Passwords(loop);
    tokens = nodeApi.config().security().tokens();
    authState = nodeApi.monitor().access();
    userTokens =
        new UserTokens(
            tokenTtl, System::currentTimeMillis, () -> nodeApi.monitor().summary().clusterId());
  }

  /**
   * Identifies the sender of a request. Invalid credentials are reported by {@link Caller#check}.
   *
   * @param token empty if the request has none
   * @param session the connection whose client certificate names the user if there is no token;
   *     null if no certificate does
   */
  public Caller identify(String token, @Nullable SSLSession session) {
    AccessControl access = authState.control();
    Principal owner = Principal.NOBODY;
    if (!token.isEmpty() && tokens.isPresent() && !tokens.get().of(token).isEmpty()) {
      owner = Principal.NODE;
    } else if (!token.isEmpty() && access.isEnabled()) {
      owner = userTokens.of(token, access);
    }
    return new Caller(authState, access, tokens, token, owner, () -> nameIn(session));
  }

  /** The common name of the client's certificate; empty if there is none. */
  private static String nameIn(@Nullable SSLSession session) {
    try {
      return session == null
          ? ""
          : AllowedNames.commonName((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return ""; // The client sent no certificate.
    }
  }

  /**
   * The result of a login.
   *
   * @param token null unless the result is {@link Result#OK}
   */
  public record Login(Result result, @Nullable String token) {
    public enum Result {
      OK,
      /** There is no such user, or the password is wrong. */
      INVALID_CREDENTIALS,
      /** The client has stopped waiting, or the token key cannot be stored yet. */
      BUSY,
      /** Authentication is not enabled. */
      NO_USERS
    }

    private static Login failed(Result result) {
      return new Login(result, null);
    }
  }

  /** Returns a new random key for signing users' tokens. */
  public static byte[] newTokenKey() {
    byte[] key = new byte[TOKEN_KEY_BYTES];
    RANDOM.nextBytes(key);
    return key;
  }

  /**
   * Stores a token key in a cluster that was restored from a backup, which contains none. If
   * several logins do this at once, only the first change is applied.
   */
  private CompletionStage<Outcome> createTokenKey() {
    AccessControl old = authState.control();
    byte[] key = old.tokenKey().length == 0 ? newTokenKey() : old.tokenKey();
    AccessControl next =
        new AccessControl(old.revision() + 1, old.isEnabled(), key, old.users(), old.roles());
    return store.write(Principal.NODE, new Command.SetAccess(next), null, TOKEN_KEY_TIMEOUT);
  }

  /**
   * Checks a password against this node's current users. All APIs share the queue of {@link
   * Passwords}.
   *
   * @param client the client's IP address
   * @param onAbandon registers a task to run when the client stops waiting
   */
  public CompletionStage<Login> login(
      String name, String password, String client, Consumer<Runnable> onAbandon) {
    AccessControl before = authState.control();
    if (!before.isEnabled()) {
      return CompletableFuture.completedFuture(Login.failed(Login.Result.NO_USERS));
    }
    passwords.limitCacheTo(before.users().keySet());
    AccessControl.User user = before.users().get(name);
    Principal claimed = new Principal(name, user == null ? -1 : user.credentialRevision());
    return passwords
        .matches(password, claimed, user == null ? "" : user.passwordHash(), client, onAbandon)
        .thenCompose(
            matches ->
                matches.orElse(false) && authState.control().tokenKey().length == 0
                    ? createTokenKey().thenApplyAsync(outcome -> matches, loop)
                    : CompletableFuture.completedFuture(matches))
        .thenApply(
            matches -> {
              AccessControl access = authState.control();
              if (matches.orElse(false)
                  && access.authorize(claimed) == AccessControl.Verdict.ALLOWED) {
                return access.tokenKey().length == 0
                    ? Login.failed(Login.Result.BUSY)
                    : new Login(Login.Result.OK, userTokens.issue(claimed, access));
              }
              // An unknown name is not logged: it may be a password in the wrong field.
              audit.loginFailed(
                  user == null ? "an unknown user" : "user " + AuditLog.quoted(name),
                  client,
                  matches.isEmpty()
                      ? "the client disconnected before its password was checked"
                      : "invalid credentials");
              return Login.failed(
                  matches.isEmpty() ? Login.Result.BUSY : Login.Result.INVALID_CREDENTIALS);
            });
  }

  /**
   * Issues a new token to a user who has presented a valid one. A use extends a token's life only
   * on the node that sees it, so a client that may move to another node needs a recent token. The
   * new token ends with the user's password, as the old one does.
   *
   * @return empty if the caller is no valid user
   */
  public Optional<String> renew(Caller caller) {
    AccessControl access = authState.control();
    Principal user = caller.principal();
    // The check comes last, so that it fails if the key has been replaced meanwhile.
    return access.isEnabled()
            && access.users().containsKey(user.user())
            && caller.check(Requirement.DISCOVER) == Caller.Decision.ALLOWED
        ? Optional.of(userTokens.issue(user, access))
        : Optional.empty();
  }

  /** How long an unused token of a user stays valid. */
  public Duration tokenTtl() {
    return tokenTtl;
  }

  public Passwords passwords() {
    return passwords;
  }

  public AuditLog audit() {
    return audit;
  }
}
