package synod.api.etcd.rpc;

import static java.util.Objects.requireNonNull;

import synod.access.UnservedException;
import synod.access.read.ViewLostException;
import synod.logging.Log;
import synod.model.internal.AccessControl;
import synod.model.request.Outcome;
import synod.platform.concurrent.Causes;
import synod.store.NotPermittedException;

/**
 * An error as reported to etcd clients. Clients match on the code and on the exact text, so neither
 * may change. The exception has no stack trace, because it is caused by the client or by the
 * cluster's state, not by a bug.
 */
public final class EtcdError extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Log LOG = Log.of(EtcdError.class);

  /** The gRPC status codes, each with its number and the corresponding HTTP status. */
  public enum Code {
    UNKNOWN(2, 500),
    INVALID_ARGUMENT(3, 400),
    DEADLINE_EXCEEDED(4, 504),
    NOT_FOUND(5, 404),
    PERMISSION_DENIED(7, 403),
    RESOURCE_EXHAUSTED(8, 429),
    FAILED_PRECONDITION(9, 412),
    OUT_OF_RANGE(11, 400),
    UNIMPLEMENTED(12, 501),
    INTERNAL(13, 500),
    UNAVAILABLE(14, 503),
    UNAUTHENTICATED(16, 401);

    private final int number;
    private final int httpStatus;

    Code(int number, int httpStatus) {
      this.number = number;
      this.httpStatus = httpStatus;
    }

    int number() {
      return number;
    }

    int httpStatus() {
      return httpStatus;
    }
  }

  public static final EtcdError KEY_MISSING = of(Code.INVALID_ARGUMENT, "key is not provided");
  public static final EtcdError KEY_NOT_FOUND = of(Code.INVALID_ARGUMENT, "key not found");
  public static final EtcdError VALUE_GIVEN = of(Code.INVALID_ARGUMENT, "value is provided");
  public static final EtcdError LEASE_GIVEN = of(Code.INVALID_ARGUMENT, "lease is provided");
  public static final EtcdError TOO_MANY_OPERATIONS =
      of(Code.INVALID_ARGUMENT, "too many operations in txn request");
  public static final EtcdError DUPLICATE_KEY =
      of(Code.INVALID_ARGUMENT, "duplicate key given in txn request");
  public static final EtcdError INVALID_SORT = of(Code.INVALID_ARGUMENT, "invalid sort option");
  public static final EtcdError TOO_LARGE = of(Code.INVALID_ARGUMENT, "request is too large");
  public static final EtcdError LEASE_NOT_FOUND = of(Code.NOT_FOUND, "requested lease not found");
  public static final EtcdError LEASE_EXISTS = of(Code.FAILED_PRECONDITION, "lease already exists");
  public static final EtcdError TTL_TOO_LARGE = of(Code.OUT_OF_RANGE, "too large lease TTL");
  public static final EtcdError PERMISSION_DENIED = of(Code.PERMISSION_DENIED, "permission denied");
  public static final EtcdError NO_SPACE =
      of(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
  public static final EtcdError TOO_MANY_REQUESTS =
      of(Code.RESOURCE_EXHAUSTED, "too many requests");
  public static final EtcdError NOT_LEADER = of(Code.FAILED_PRECONDITION, "not leader");
  public static final EtcdError BAD_LEADER = of(Code.FAILED_PRECONDITION, "bad leader transferee");
  public static final EtcdError AUTH_OFF =
      of(Code.FAILED_PRECONDITION, "authentication is not enabled");
  public static final EtcdError COMPACTED =
      of(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted");
  public static final EtcdError FUTURE =
      of(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision");
  public static final EtcdError MEMBER_NOT_FOUND = of(Code.NOT_FOUND, "member not found");
  public static final EtcdError PEER_URL_EXISTS =
      of(Code.FAILED_PRECONDITION, "Peer URLs already exists");
  public static final EtcdError MEMBER_URLS =
      of(Code.INVALID_ARGUMENT, "given member URLs are invalid");
  public static final EtcdError NO_LEARNER =
      of(Code.FAILED_PRECONDITION, "can only promote a learner member");
  public static final EtcdError LEARNER_BEHIND =
      of(
          Code.FAILED_PRECONDITION,
          "can only promote a learner member which is in sync with leader");
  public static final EtcdError TOO_FEW_STARTED =
      of(Code.FAILED_PRECONDITION, "re-configuration failed due to not enough started members");
  public static final EtcdError NO_LEADER = of(Code.UNAVAILABLE, "no leader");
  public static final EtcdError STOPPED = of(Code.UNAVAILABLE, "server stopped");

  /**
   * Used instead of {@link #TOO_MANY_REQUESTS} on streams, because clients resume a stream only
   * after UNAVAILABLE.
   */
  static final EtcdError OVERLOADED = of(Code.UNAVAILABLE, "the node is overloaded; try again");

  public static final EtcdError WATCHES_FAILED =
      of(Code.UNAVAILABLE, "the watch has failed and must be resumed; the node's log says why");

  public static final EtcdError TIMED_OUT = of(Code.UNAVAILABLE, "request timed out");
  static final EtcdError NO_USER = of(Code.INVALID_ARGUMENT, "user name is empty");
  static final EtcdError OLD_AUTH = of(Code.INVALID_ARGUMENT, "revision of auth store is old");
  static final EtcdError INVALID_TOKEN = of(Code.UNAUTHENTICATED, "invalid auth token");

  /**
   * Ends a stream whose credentials are no longer valid. etcd's clients then authenticate again
   * and, if permitted, resume the stream.
   */
  public static final EtcdError RECONNECT =
      of(Code.UNAVAILABLE, "the credentials of this stream are no longer valid");

  private final Code code;

  public EtcdError(Code code, String text) {
    super(text, null, false, false);
    this.code = code;
  }

  /** Creates an error whose text has the "etcdserver: " prefix. */
  public static EtcdError of(Code code, String text) {
    return new EtcdError(code, "etcdserver: " + text);
  }

  /**
   * Returns the error for a failed permission check. Some of these errors make clients authenticate
   * again.
   */
  public static EtcdError of(AccessControl.Verdict verdict) {
    return switch (verdict) {
      case NO_USER -> NO_USER;
      case OUTDATED -> OLD_AUTH;
      default -> PERMISSION_DENIED;
    };
  }

  /** Returns the error for an outcome that has no answer or result. */
  public static EtcdError of(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      return switch (refused.reason()) {
        case INVALID -> of(Code.INVALID_ARGUMENT, refused.detail());
        case OVERLOADED -> TOO_MANY_REQUESTS;
        case QUOTA_EXCEEDED -> NO_SPACE;
        case UNAVAILABLE, CLOSED -> NO_LEADER;
        case UNAUTHENTICATED, PERMISSION_DENIED -> PERMISSION_DENIED;
      };
    }
    // Clients treat a timeout as meaning that the write may or may not have been applied.
    return TIMED_OUT;
  }

  /** Unwraps a failure and converts it to the error that the client receives. */
  static EtcdError of(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (cause instanceof EtcdError error) {
      return error;
    }
    if (cause instanceof UnservedException unserved) {
      return of(unserved.outcome());
    }
    if (cause instanceof ViewLostException lost) {
      return of(Code.UNAVAILABLE, lost.getMessage());
    }
    if (cause instanceof NotPermittedException error) {
      return of(error.verdict());
    }
    LOG.error(
        "an etcd API call failed: its client gets INTERNAL, and a write may or may not be applied",
        cause);
    return of(Code.INTERNAL, "this request has failed; the node's log says why");
  }

  /** The text that etcd sends as the reason for refusing a watch. */
  public String asCancelReason() {
    String name =
        switch (code) {
          case INVALID_ARGUMENT -> "InvalidArgument";
          case PERMISSION_DENIED -> "PermissionDenied";
          case UNAUTHENTICATED -> "Unauthenticated";
          default -> "Unknown";
        };
    return "rpc error: code = " + name + " desc = " + getMessage();
  }

  Code code() {
    return code;
  }

  @Override
  public String getMessage() {
    return requireNonNull(super.getMessage());
  }
}
