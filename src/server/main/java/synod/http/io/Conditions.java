package synod.http.io;

import java.util.Arrays;
import java.util.Optional;
import synod.model.Command.Condition;

/**
 * Revisions as entity tags, and the conditional headers of RFC 9110 §13 in the forms that fit
 * revisions: for writes {@code If-Match: "17"}, {@code If-Match: *} and {@code If-None-Match: *}.
 */
public final class Conditions {
  private Conditions() {}

  public static String tag(long revision) {
    return "\"" + revision + "\"";
  }

  /**
   * @throws Problem for any other form of these headers
   */
  public static Condition ofWrite(HttpRequest request) {
    Optional<String> match = header(request, "If-Match");
    Optional<String> noneMatch = header(request, "If-None-Match");
    if (match.isPresent() && noneMatch.isPresent()) {
      throw Problem.invalid("give one of If-Match and If-None-Match, not both");
    }
    if (noneMatch.isPresent()) {
      if (!noneMatch.get().equals("*")) {
        throw Problem.invalid("If-None-Match of a write must be *, not " + noneMatch.get());
      }
      return Condition.ABSENT;
    }
    if (match.isEmpty()) {
      return Condition.NONE;
    }
    return match.get().equals("*")
        ? Condition.PRESENT
        : new Condition.ModRevision(revision(match.get(), 1));
  }

  /**
   * The epoch whose members are to be replaced.
   *
   * @throws Problem if the request doesn't specify it
   */
  public static long epoch(HttpRequest request) {
    return header(request, "If-Match")
        .map(tag -> revision(tag, 0))
        .orElseThrow(
            () ->
                Problem.invalid(
                    "the header If-Match is missing: it names the epoch whose members are to be"
                        + " replaced, as GET shows it"));
  }

  /** Whether the client already has this revision, according to {@code If-None-Match}. */
  public static boolean holds(HttpRequest request, long modRevision) {
    return header(request, "If-None-Match").filter(tags -> matches(tags, modRevision)).isPresent();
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

  private static Optional<String> header(HttpRequest request, String name) {
    return request.getHeader(name).map(String::trim);
  }
}
