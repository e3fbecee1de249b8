package synod.api.http.kv;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import synod.access.serving.SharedResources;
import synod.access.users.Authenticator;
import synod.api.http.io.Authorization;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestOptions;
import synod.api.http.io.RequestTarget;

/**
 * Issues a token to a user who presents the correct password or a valid token: {@code /v1/token}.
 */
public final class LoginHandler {
  public static final String PATH = "/v1/token";

  private final SharedResources shared;
  private final Authorization authorization;
  private final RequestOptions options;

  public LoginHandler(SharedResources shared, Authorization authorization, RequestOptions options) {
    this.shared = shared;
    this.authorization = authorization;
    this.options = options;
  }

  /**
   * Logs a user in. Starts with a linearizable read, so that the current users and passwords apply.
   */
  public CompletionStage<HttpResponse> handle(HttpRequest request, RequestTarget target) {
    Authorization.Credentials shown = authorization.credentials(request);
    return shared
        .store()
        .catchUp(options.timeout(request, target))
        .thenCompose(
            upToDate ->
                shared
                    .authenticator()
                    .login(shown.user(), shown.password(), request.client(), request::onDisconnect))
        .thenApply(LoginHandler::answer);
  }

  record Renewed(String token, long ttlMillis) {}

  /** Exchanges a user's token for a new one. */
  public CompletionStage<HttpResponse> renew(HttpRequest request, RequestTarget target) {
    String token =
        shared
            .authenticator()
            .renew(request.caller())
            .orElseThrow(
                () -> new Problem(Problem.Type.CONFLICT, "only a user's token can be renewed"));
    Duration ttl = shared.authenticator().tokenTtl();
    return Json.response(200, new Renewed(token, ttl.toMillis()))
        .addHeader("Cache-Control", "no-store")
        .now();
  }

  private static HttpResponse answer(Authenticator.Login login) {
    return switch (login.result()) {
      case OK ->
          HttpResponse.create()
              .addHeader("Cache-Control", "no-store")
              .withEntity("text/plain", requireNonNull(login.token()).getBytes(US_ASCII));
      case INVALID_CREDENTIALS ->
          throw Authorization.wrongPassword("there is no such user, or the password is wrong");
      case BUSY ->
          throw new Problem(
              Problem.Type.OVERLOADED, "this node cannot issue a token now; try again");
      case NO_USERS ->
          throw new Problem(
              Problem.Type.CONFLICT, "users and roles are not enabled: see etcdctl auth");
    };
  }
}
