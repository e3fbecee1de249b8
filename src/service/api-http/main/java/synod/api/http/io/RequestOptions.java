package synod.api.http.io;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.SessionId;
import synod.model.request.Operation;
import synod.model.request.Request;
import synod.platform.text.Durations;

/**
 * The options of key requests: the timeout, the consistency of a read, and the session and sequence
 * number of a write. Invalid options are refused with a message that names them.
 */
public final class RequestOptions {
  /** Default number of entries in a page of a list. */
  private static final int DEFAULT_LIMIT = 100;

  /**
   * Default number of results that a session retains if its client does not acknowledge results.
   * This is also the number of concurrent writes that the session allows.
   */
  static final int DEFAULT_OUTSTANDING = 16;

  private final Duration standard;
  private final Duration longest;

  /**
   * @param standard the timeout of a request that names none
   */
  public RequestOptions(Duration standard, Duration longest) {
    this.standard = standard;
    this.longest = longest;
  }

  /** Returns the query parameters that every read accepts, plus the given parameters. */
  public static Set<String> readAnd(String... more) {
    Set<String> all = new HashSet<>(List.of("consistency", "min-revision", "timeout"));
    all.addAll(List.of(more));
    return all;
  }

  /** The maximum number of entries in a page of a list. */
  public static int limit(RequestTarget target) {
    return (int) target.number("limit", 1, KvLimits.MAX_LIST_LIMIT, DEFAULT_LIMIT);
  }

  /** Rejects the request with the given error message, if there is one. */
  public static void check(Optional<String> fault) {
    if (fault.isPresent()) {
      throw Problem.invalid(fault.get());
    }
  }

  /**
   * Returns the timeout from the query parameter, the header or the configuration, in that order of
   * precedence.
   */
  public Duration timeout(HttpRequest request, RequestTarget target) {
    return timeout(request, target, standard);
  }

  /** Like {@link #timeout}, but defaults to the maximum timeout, for long-running requests. */
  public Duration longTimeout(HttpRequest request, RequestTarget target) {
    return timeout(request, target, longest);
  }

  private Duration timeout(HttpRequest request, RequestTarget target, Duration otherwise) {
    Duration timeout = target.duration("timeout");
    String what = "query parameter timeout";
    if (timeout == null) {
      what = "header Synod-Timeout";
      String text = request.header("Synod-Timeout");
      timeout = text == null ? otherwise : Parameters.duration(what, text);
    }

    if (timeout.toMillis() < 1 || timeout.compareTo(longest) > 0) {
      throw Problem.invalid(
          what
              + " must lie between 1ms and "
              + Durations.text(longest)
              + ", not "
              + Durations.text(timeout));
    }
    return timeout;
  }

  public Operation.Read read(RequestTarget target, Query query) {
    check(KvLimits.check(query));
    String consistency = target.text("consistency");
    boolean stale = "stale".equals(consistency);
    if (!stale && consistency != null && !consistency.equals("linearizable")) {
      throw Problem.invalid(
          "query parameter consistency must be linearizable or stale, not " + consistency);
    }
    if (!stale && target.has("min-revision")) {
      throw Problem.invalid("query parameter min-revision needs consistency=stale");
    }
    return stale
        ? new Operation.StaleRead(query, target.number("min-revision", 0, Long.MAX_VALUE, 0))
        : new Operation.LinearizableRead(query);
  }

  /** The session and sequence number of a write; null if it has no session. */
  public Request.@Nullable Stamp session(HttpRequest request) {
    String id = request.header("Synod-Session");
    if (id == null) {
      if (request.header("Synod-Sequence") != null) {
        throw Problem.invalid("header Synod-Sequence needs Synod-Session");
      }
      if (request.header("Synod-Acknowledged") != null) {
        throw Problem.invalid("header Synod-Acknowledged needs Synod-Session");
      }
      return null;
    }
    return session(request, sessionId("header Synod-Session", id));
  }

  /** The sequence number of a command in the session with this ID. */
  public Request.Stamp session(HttpRequest request, SessionId id) {
    String text = request.header("Synod-Sequence");
    if (text == null) {
      throw Problem.invalid(
          "header Synod-Sequence is missing: number the session's commands from 1, and repeat a"
              + " command with its number");
    }
    long sequence = Parameters.number("header Synod-Sequence", text, 1, Long.MAX_VALUE);
    String seen = request.header("Synod-Acknowledged");
    long acknowledged =
        seen == null
            ? Math.max(0, sequence - DEFAULT_OUTSTANDING)
            : Parameters.number("header Synod-Acknowledged", seen, 0, Long.MAX_VALUE);
    check(KvLimits.checkSequence(sequence, acknowledged));
    return new Request.Stamp(id, sequence, acknowledged);
  }

  /**
   * @param what the parameter's name in error messages
   */
  public static SessionId sessionId(String what, String text) {
    try {
      return SessionId.parse(text);
    } catch (IllegalArgumentException e) {
      throw Problem.invalid(what + ": " + e.getMessage());
    }
  }
}
