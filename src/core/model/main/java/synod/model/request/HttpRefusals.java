package synod.model.request;

import java.util.regex.Pattern;

/**
 * Recognizes the HTTP responses that prove that a request was not applied. A status alone proves
 * nothing, because a proxy may answer with any status after it has passed the request on.
 */
public final class HttpRefusals {
  private static final Pattern OWN_TYPE = Pattern.compile("\"type\"\\s*:\\s*\"urn:synod:");
  private static final int UNAVAILABLE = 503;
  private static final int QUOTA_EXCEEDED = 507;

  private HttpRefusals() {}

  /** Whether a response is a node's own refusal; see "Outcomes" in docs/reference/http.md. */
  public static boolean isRefusal(int status, CharSequence body) {
    return (status / 100 == 4 || status == UNAVAILABLE || status == QUOTA_EXCEEDED)
        && OWN_TYPE.matcher(body).find();
  }
}
