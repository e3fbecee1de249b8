package synod.api.http.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import synod.access.serving.ServingNode;
import synod.access.serving.SharedResources;
import synod.access.users.Authenticator;
import synod.access.users.Caller;
import synod.access.users.CorsPolicy;
import synod.access.users.Requirement;
import synod.net.Exchange;
import synod.store.NotPermittedException;

/**
 * Enforces the {@link Requirement} of each request to the HTTP API. Callers present a bearer token
 * (RFC 6750). If no token is required, requests from pages of other websites are refused. Tokens
 * never appear in responses or logs.
 */
public final class Authorization {
  private static final String SCHEME = "Bearer ";
  private static final String CHALLENGE = "Bearer realm=\"synod\"";
  private static final String PASSWORD_SCHEME = "Basic ";

  private final ServingNode node;
  private final CorsPolicy cors;
  private final Authenticator authenticator;

  public Authorization(SharedResources shared) {
    authenticator = shared.authenticator();
    node = shared.node();
    cors = shared.cors();
  }

  /** Identifies the sender of a request from its bearer token. */
  public Caller identify(Exchange exchange) {
    return authenticator.identify(credentials(exchange, SCHEME), null);
  }

  /**
   * Checks the requirement.
   *
   * @throws Problem if the request does not meet the requirement
   */
  public void require(Requirement needed, HttpRequest request) {
    if (needed == Requirement.NONE) {
      return;
    }
    Caller.Decision decision = request.caller().check(needed);
    if (decision != Caller.Decision.ALLOWED) {
      throw problem(decision, needed, request);
    }
    // Metrics reveal no keys, and are scraped under any name, such as that of a Kubernetes Service.
    refuseForeignPages(request, needed != Requirement.METRICS);
    if (needed == Requirement.CHAOS && !node.allowsChaos()) {
      throw chaosOff();
    }
    request.setAccessCheck(() -> require(needed, request));
  }

  private void refuseForeignPages(HttpRequest request, boolean checksHost) {
    Optional<String> reason =
        cors.whyForeign(request.caller(), request.exchange()::header, checksHost);
    if (reason.isPresent()) {
      throw new Problem(Problem.Type.FORBIDDEN, reason.get());
    }
  }

  /** The credentials in the Authorization header; empty if it uses a different scheme. */
  private static String credentials(Exchange exchange, String scheme) {
    String header = Objects.requireNonNullElse(exchange.header("authorization"), "");
    return header.regionMatches(true, 0, scheme, 0, scheme.length())
        ? header.substring(scheme.length()).strip()
        : "";
  }

  private Problem problem(Caller.Decision decision, Requirement needed, HttpRequest request) {
    if (decision == Caller.Decision.NOT_KNOWN) {
      String advice =
          needed == Requirement.BACKUP && node.servesClients() && !node.hasOutdatedUsers()
              ? ". It cannot know whether users are enabled, so a backup needs a token with the permission backup (docs/operate/security.md)"
              : "";
      return new Problem(Problem.Type.UNAVAILABLE, node.refusal() + advice);
    }
    if (decision == Caller.Decision.DENIED) {
      String missing =
          request.principal().user().isEmpty()
              ? "a token with the permission " + needed.labels() + ", which this one lacks"
              : "a user with the role root";
      return new Problem(Problem.Type.FORBIDDEN, "this needs " + missing)
          .withHeader("WWW-Authenticate", error("insufficient_scope"));
    }
    return credentials(request.exchange(), SCHEME).isEmpty()
        ? unauthorized(
            "this node asks for a token, as in Authorization: Bearer TOKEN; users get one from"
                + " POST /v1/token, and commands take --user or --token-file",
            CHALLENGE)
        : unauthorized("this node doesn't know the token", error("invalid_token"));
  }

  /** Records a refusal in the audit log. */
  public void refused(HttpRequest request, String reason) {
    authenticator
        .audit()
        .refused(
            request.caller(),
            request.client(),
            request.method() + " " + RequestTarget.path(request),
            reason);
  }

  /**
   * The user name and password of a login, sent with HTTP Basic authentication (RFC 7617).
   *
   * @throws Problem if the request has none, or comes from another site's page
   */
  public Credentials credentials(HttpRequest request) {
    refuseForeignPages(request, true);
    String[] parts = decoded(credentials(request.exchange(), PASSWORD_SCHEME)).split(":", 2);
    if (parts.length == 2) {
      return new Credentials(parts[0], parts[1]);
    }
    throw wrongPassword("this needs a user's name and password, as curl -u NAME sends them");
  }

  public record Credentials(String user, String password) {}

  /** Decodes base64 text; returns an empty string if the input is invalid. */
  private static String decoded(String base64) {
    try {
      return new String(Base64.getDecoder().decode(base64), UTF_8);
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  public static Problem wrongPassword(String detail) {
    return unauthorized(detail, "Basic realm=\"synod\", charset=\"UTF-8\"");
  }

  public static Problem chaosOff() {
    return new Problem(
        Problem.Type.CHAOS_OFF,
        "chaos over HTTP is off. Restart the node with --allow-chaos, or with synod.chaos.http = on."
            + " With scripts/deploy, run install --allow-chaos and then restart");
  }

  /** Returns the error response for a request that failed the role-based permission check. */
  public static Problem notPermitted(NotPermittedException refusal) {
    return switch (refusal.verdict()) {
      case NO_USER -> unauthorized(refusal.getMessage(), CHALLENGE);
      case OUTDATED -> unauthorized(refusal.getMessage(), error("invalid_token"));
      default -> new Problem(Problem.Type.FORBIDDEN, refusal.getMessage());
    };
  }

  private static Problem unauthorized(String detail, String challenge) {
    return new Problem(Problem.Type.UNAUTHORIZED, detail).withHeader("WWW-Authenticate", challenge);
  }

  private static String error(String code) {
    return CHALLENGE + ", error=\"" + code + "\"";
  }
}
