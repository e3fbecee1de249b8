package synod.node.config;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * Formats hosts. An IPv6 address has no brackets on its own, as {@code java.net} expects, and has
 * brackets when a port follows.
 */
public final class Hosts {
  private Hosts() {}

  /** The host without brackets: {@code ::1} and {@code [::1]} mean the same. */
  public static String bare(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /** The form used in URLs, in Akka's addresses, and wherever a port follows. */
  public static String bracketed(String host) {
    return host.indexOf(':') < 0 || host.startsWith("[") ? host : "[" + host + "]";
  }

  /** {@code HOST:PORT}. */
  public static String withPort(String host, int port) {
    return bracketed(host) + ":" + port;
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
