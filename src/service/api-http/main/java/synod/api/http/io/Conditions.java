package synod.api.http.io;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import synod.model.internal.Command.Condition;

/**
 * Maps revisions to ETags, and implements the conditional headers of RFC 9110 §13 in the forms that
 * apply to revisions. Writes support {@code If-Match: "17"}, {@code If-Match: *} and {@code
 * If-None-Match: *}.
 */
public final class Conditions {
  /** The headers that {@link #ofWrite} evaluates. */
  public static final Set<String> OF_WRITE = Set.of("If-Match", "If-None-Match");

  private static final List<String> HEADERS =
      List.of("If-Match", "If-None-Match", "If-Unmodified-Since");

  private Conditions() {}

  /**
   * Refuses a request with a condition that its handler would ignore. Any read may carry {@code
   * If-None-Match}, because caches add it, and a full response is always safe.
   *
   * @param supported the conditional headers that the handler evaluates
   */
  public static void only(HttpRequest request, Set<String> supported) {
    for (String header : HEADERS) {
      boolean isRevalidation = request.isRead() && header.equals("If-None-Match");
      if (request.header(header) == null || isRevalidation) {
        continue;
      }
      if (!supported.contains(header)) {
        throw Problem.invalid(
            "this request does not take the header "
                + header
                + ": for a conditional write, send If-Match or If-None-Match with a PUT or DELETE of one key");
      }
      if (request.exchange().countHeader(header) > 1) {
        throw Problem.invalid("the header " + header + " is repeated: send only one condition");
      }
    }
  }

  public static String tag(long revision) {
    return "\"" + revision + "\"";
  }

  /**
   * Parses the conditional headers of a write.
   *
   * @throws Problem if a header has an unsupported form
   */
  public static Condition ofWrite(HttpRequest request) {
    String match = request.header("If-Match");
    String noneMatch = request.header("If-None-Match");
    if (match != null && noneMatch != null) {
      throw Problem.invalid("give one of If-Match and If-None-Match, not both");
    }
    if (noneMatch != null) {
      if (!noneMatch.equals("*")) {
        throw Problem.invalid("If-None-Match of a write must be *, not " + noneMatch);
      }
      return Condition.ABSENT;
    }
    if (match == null) {
      return Condition.NONE;
    }
    return match.equals("*") ? Condition.PRESENT : new Condition.ModRevision(revision(match, 1));
  }

  /**
   * Returns the membership epoch that the request expects to replace.
   *
   * @throws Problem if the request does not specify an epoch
   */
  public static long epoch(HttpRequest request) {
    String tag = request.header("If-Match");
    if (tag == null) {
      throw Problem.invalid(
          "the header If-Match is missing: it names the epoch whose members are to be replaced, as GET shows it");
    }
    return revision(tag, 0);
  }

  /** Whether the client already has the given revision, according to {@code If-None-Match}. */
  public static boolean holds(HttpRequest request, long modRevision) {
    String tags = request.header("If-None-Match");
    return tags != null && matches(tags, modRevision);
  }

  private static boolean matches(String tags, long revision) {
    String mine = tag(revision);
    return tags.equals("*")
        || Arrays.stream(tags.split(","))
            .map(String::trim)
            .map(tag -> tag.startsWith("W/") ? tag.substring(2) : tag)
            .anyMatch(mine::equals);
  }

  private static long revision(String tag, long least) {
    if (tag.length() < 3 || !tag.startsWith("\"") || !tag.endsWith("\"")) {
      throw Problem.invalid(
          "If-Match must be * or one revision in quotation marks, such as \"17\", not " + tag);
    }
    return Parameters.number(
        "the revision in If-Match", tag.substring(1, tag.length() - 1), least, Long.MAX_VALUE);
  }
}
