package synod.etcd;

import io.vertx.core.http.HttpServerRequest;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import synod.http.Callers;
import synod.http.Callers.Caller;
import synod.node.Permission;

/**
 * Finds out who makes a call, and checks that he has the permission that it needs. Where nobody
 * needs a token, calls of web pages are refused: a page of any site could make its readers'
 * browsers send some.
 */
final class Access {
  private static final String SCHEME = "Bearer ";

  private final Callers callers;
  private final boolean certificatesNameUsers;

  Access(Callers callers, boolean certificatesNameUsers) {
    this.callers = callers;
    this.certificatesNameUsers = certificatesNameUsers;
  }

  /**
   * @param maySendCertificate whether the name in the client's certificate counts, if it shows no
   *     token. As with etcd it doesn't for JSON, which others may hand on for their own clients
   * @param needed see {@link #require}. A client that wants a new token may still show the old one
   * @throws Refusal if the call shows a token that nobody has, or comes from a web page
   */
  Caller caller(HttpServerRequest call, boolean maySendCertificate, Permission needed) {
    String token = token(call);
    boolean isNamed = maySendCertificate && certificatesNameUsers && callers.hasUsers();
    Caller caller =
        token.isEmpty()
            ? Optional.of(isNamed ? name(call) : "")
                .flatMap(callers::withName)
                .orElseGet(callers::stranger)
            : callers
                .withToken(token)
                .or(() -> Optional.ofNullable(needed == null ? callers.stranger() : null))
                .orElseThrow(() -> Refusal.INVALID_TOKEN);
    if (caller.equals(callers.stranger())
        && !caller.permissions().isEmpty()
        && call.getHeader("Origin") != null) {
      throw Refusal.PERMISSION_DENIED;
    }
    return caller;
  }

  /** Whether a request has valid credentials, or the node requires none. */
  boolean isKnown(HttpServerRequest call) {
    try {
      Caller caller = caller(call, true, null);
      return !caller.equals(callers.stranger())
          || !(caller.permissions().isEmpty() || callers.hasUsers());
    } catch (Refusal fromWebPage) {
      return false;
    }
  }

  /**
   * @param needed null if everybody may make the call
   * @throws Refusal if the caller lacks the permission
   */
  void require(Permission needed, Caller caller) {
    if (needed != null && !caller.permissions().contains(needed)) {
      if (!caller.permissions().isEmpty()) {
        throw Refusal.PERMISSION_DENIED;
      }
      throw callers.hasUsers() ? Refusal.NO_USER : Refusal.INVALID_TOKEN;
    }
  }

  /** The common name of the client's certificate; empty if there is none. */
  private static String name(HttpServerRequest call) {
    SSLSession session = call.connection().sslSession();
    try {
      if (session != null) {
        X509Certificate own = (X509Certificate) session.getPeerCertificates()[0];
        for (Rdn part : new LdapName(own.getSubjectX500Principal().getName()).getRdns()) {
          if (part.getType().equalsIgnoreCase("CN")) {
            return part.getValue().toString();
          }
        }
      }
    } catch (SSLPeerUnverifiedException | InvalidNameException e) {
      return ""; // The client has shown none, or one without a name.
    }
    return "";
  }

  private static String token(HttpServerRequest call) {
    String token = call.getHeader("token");
    String shown = token != null ? token : call.getHeader("Authorization");
    if (shown == null) {
      return "";
    }
    return shown.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? shown.substring(SCHEME.length()).strip()
        : shown;
  }
}
