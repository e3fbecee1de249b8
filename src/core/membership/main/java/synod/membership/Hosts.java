package synod.membership;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * Formats host names and addresses. A standalone IPv6 address has no brackets, as {@code java.net}
 * expects; brackets are added when a port follows.
 */
public final class Hosts {
  private Hosts() {}

  /** Returns the host without brackets; {@code ::1} and {@code [::1]} are equivalent. */
  public static String bare(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /** Returns the host in the form used in URLs, in Akka addresses, and before a port. */
  public static String bracketed(String host) {
    return host.indexOf(':') < 0 || host.startsWith("[") ? host : "[" + host + "]";
  }

  /** Formats an address as {@code HOST:PORT}. */
  public static String withPort(String host, int port) {
    return bracketed(host) + ":" + port;
  }

  /** Extends the refusal of a host or URL by the reason, if that is an underscore. */
  public static String explained(String refusal, String host) {
    return host.contains("_")
        ? refusal
            + ". Java's URLs allow no underscore in a host name, so use an alias without one, or the IP address"
        : refusal;
  }

  /** Whether the host name or address is valid in URLs and Akka addresses. Does no DNS lookup. */
  public static boolean isValid(String host) {
    try {
      URI uri = new URI("akka://synod@" + withPort(host, 1));
      return bracketed(host).equals(uri.getHost());
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
