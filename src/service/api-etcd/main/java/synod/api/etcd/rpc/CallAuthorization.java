package synod.api.etcd.rpc;

import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import synod.access.serving.ServingNode;
import synod.access.serving.SharedResources;
import synod.access.users.Authenticator;
import synod.access.users.Caller;
import synod.access.users.CorsPolicy;
import synod.access.users.Requirement;
import synod.net.Exchange;

/**
 * Enforces the {@link Requirement} of each call and reports the same errors as etcd 3.5. If the
 * node requires no token, calls from web pages are refused unless their origin is allowed, because
 * any website could make a browser send such calls.
 */
public final class CallAuthorization {
  private static final String SCHEME = "Bearer ";

  private static final Set<EtcdError> AUTH_ERRORS =
      Set.of(
          EtcdError.NO_USER,
          EtcdError.INVALID_TOKEN,
          EtcdError.OLD_AUTH,
          EtcdError.PERMISSION_DENIED);

  /**
   * Matches the lock and election methods. For these methods, etcd reports authentication errors
   * with code UNKNOWN, and some of the messages have a different prefix.
   */
  private static final Pattern LOCKS =
      Pattern.compile("/v3(lockpb|electionpb|(beta)?/(lock|election)/).*");

  private static final Pattern MAINTENANCE =
      Pattern.compile("(?i).*maintenance/(defragment|hash|hashkv|snapshot)");

  private final Authenticator authenticator;
  private final SharedResources resources;
  private final ServingNode node;
  private final boolean certificatesNameUsers;
  private final CorsPolicy cors;

  public CallAuthorization(SharedResources resources, boolean certificatesNameUsers) {
    this.resources = resources;
    authenticator = resources.authenticator();
    node = resources.node();
    cors = resources.cors();
    this.certificatesNameUsers = certificatesNameUsers;
  }

  /**
   * Identifies the caller from the call's headers.
   *
   * @param maySendCertificate whether to use the name in the client certificate if the call has no
   *     token. As in etcd, this is false for JSON calls, because proxies forward them on behalf of
   *     their own clients
   */
  public Caller caller(Exchange call, boolean maySendCertificate) {
    boolean isNamed = maySendCertificate && certificatesNameUsers;
    SSLSession session = isNamed ? call.tlsSession() : null;
    return authenticator.identify(token(call), session);
  }

  /**
   * Counts a request on an open stream as a use of the stream's token, as etcd does. A client that
   * only renews its leases needs that token again when it reconnects.
   */
  void recordUse(Exchange stream) {
    authenticator.identify(token(stream), null);
  }

  /**
   * @throws EtcdError if the caller does not meet the requirement, or if the call comes from a web
   *     page
   */
  void require(Requirement needed, Exchange call) {
    switch (call.caller().check(needed)) {
      case NO_USER -> throw EtcdError.NO_USER;
      case INVALID_TOKEN -> throw EtcdError.INVALID_TOKEN;
      case DENIED -> throw EtcdError.PERMISSION_DENIED;
      case NOT_KNOWN -> throw cannotServe(call);
      case ALLOWED -> {
        if (cors.whyForeign(call.caller(), call::header, false).isPresent()) {
          throw EtcdError.PERMISSION_DENIED;
        }
      }
    }
  }

  /**
   * Says why this node does not serve a call. Clients retry after UNAVAILABLE, which is pointless
   * if they ask for the status of a node that has failed.
   */
  private EtcdError cannotServe(Exchange call) {
    boolean isFinal = node.hasFailed() && call.path().endsWith("Maintenance/Status");
    return EtcdError.of(
        isFinal ? EtcdError.Code.FAILED_PRECONDITION : EtcdError.Code.UNAVAILABLE, node.refusal());
  }

  /**
   * Records an error in the audit log if it is about credentials or permissions.
   *
   * @return the error as etcd reports it for this call
   */
  EtcdError reported(EtcdError error, Exchange call) {
    if (error == EtcdError.NO_LEADER
        && (!node.hasCluster()
            || node.hasFailed()
            || resources.store().whyNotServing().isPresent())) {
      // No client depends on this error text, because etcd does not respond at all in these states.
      return cannotServe(call);
    }
    if ((error == EtcdError.NO_USER || error == EtcdError.OLD_AUTH)
        && call.caller().arrivedWithInvalidToken()) {
      // A watch is checked by its principal alone, but jetcd needs this error to log in again.
      return reported(EtcdError.INVALID_TOKEN, call);
    }
    if (!AUTH_ERRORS.contains(error)) {
      return error;
    }
    String text = error.getMessage();
    authenticator.audit().refused(call.caller(), call.client(), call.path(), text);
    if (MAINTENANCE.matcher(call.path()).matches()) {
      return new EtcdError(EtcdError.Code.UNKNOWN, text.replace("etcdserver:", "auth:"));
    }
    return LOCKS.matcher(call.path()).matches()
        ? new EtcdError(EtcdError.Code.UNKNOWN, text)
        : error;
  }

  private static String token(Exchange call) {
    String token = Metadata.TOKEN.of(call);
    String shown = token != null ? token : Metadata.AUTHORIZATION.of(call);
    if (shown == null) {
      return "";
    }
    return shown.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? shown.substring(SCHEME.length()).strip()
        : shown;
  }
}
