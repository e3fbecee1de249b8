package synod.access.users;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.membership.Members;
import synod.node.config.NodeConfig;

/**
 * Cross-origin rules (CORS). The live page of one node may call the other nodes, so that the page
 * keeps working when its own node fails. Unless their origin is configured, pages of other websites
 * cannot read responses or send requests that need a preflight. If the node requires no tokens, all
 * requests from such pages are refused.
 */
public final class CorsPolicy {
  private static final String LOOPBACK = "127.0.0.1";

  private static final String NAMES = "synod.security.host-names";

  /**
   * Matches an IPv4 address or a bracketed IPv6 address, neither of which can be a website's domain
   * name.
   */
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");

  private static final Pattern PORT = Pattern.compile(":[0-9]*$");

  private final NodeConfig config;
  private final Supplier<Members> members;
  private volatile Known known;

  /**
   * @param names the host names by which the node may be addressed, in lower case
   */
  private record Known(Members members, Set<String> all, Set<String> names) {}

  /**
   * @param members supplies the current members
   */
  public CorsPolicy(NodeConfig config, Supplier<Members> members) {
    this.config = config;
    this.members = members;
    this.known = of(members.get());
  }

  private Known known() {
    Members current = members.get();
    if (known.members != current) {
      known = of(current);
    }
    return known;
  }

  private Known of(Members current) {
    Set<String> all = new LinkedHashSet<>();
    Set<String> names = new HashSet<>();
    String scheme = config.security().clientTls().isPresent() ? "https" : "http";
    config.security().hostNames().forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
    names.add(config.self().host().toLowerCase(Locale.ROOT));
    names.add(config.listening().host().toLowerCase(Locale.ROOT));
    for (Member node : current.nodes()) {
      names.add(node.host().toLowerCase(Locale.ROOT));
      all.add(origin(scheme, node.host(), node.clientPort()));
      if (node.host().equals(LOOPBACK)) {
        // Users may type localhost instead of the loopback address.
        all.add(origin(scheme, "localhost", node.clientPort()));
      }
    }
    return new Known(current, all, names);
  }

  private static String origin(String scheme, String host, int port) {
    return scheme + "://" + Hosts.withPort(host, port);
  }

  /** The origins of the cluster's live pages. */
  public Set<String> all() {
    return known().all;
  }

  /** Whether pages with this origin may send requests and read the responses. */
  public boolean allows(String origin) {
    return all().contains(origin) || config.security().allowsOrigin(origin);
  }

  /**
   * Detects a request that another website may have caused a browser to send: a request from that
   * site's pages, or for an unknown host name (DNS rebinding). Only a caller without credentials is
   * checked, because such pages cannot present any.
   *
   * @param headers returns a header of the request, or null
   * @param checksHost whether to check the host name of a request without an origin. Browsers omit
   *     the origin only from GET and HEAD, so this is needed only where a GET reveals data
   * @return the reason for refusing the request, which names the setting to change; empty if there
   *     is none
   */
  public Optional<String> whyForeign(
      Caller caller, Function<CharSequence, @Nullable String> headers, boolean checksHost) {
    String origin = headers.apply(HttpHeaderNames.ORIGIN);
    if ((origin == null ? !checksHost : allows(origin)) || !caller.isAnonymous()) {
      return Optional.empty();
    }
    String authority = Objects.requireNonNullElse(headers.apply(HttpHeaderNames.HOST), "");
    if (origin != null && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(authority)) {
      return Optional.of(
          "pages from "
              + origin
              + " may not use this node: without tokens (docs/operate/security.md) only the cluster's own"
              + " pages and those in synod.security.cors-origins (or --cors) may");
    }
    String host = PORT.matcher(authority).replaceFirst("").toLowerCase(Locale.ROOT);
    // A host name without a dot cannot be registered as a public domain.
    boolean isOurs =
        !host.contains(".")
            || ADDRESS.matcher(host).matches()
            || host.endsWith(".localhost")
            || known().names.contains(host)
            || known().names.contains("*");
    return isOurs
        ? Optional.empty()
        : Optional.of(
            "the Host header \""
                + host
                + "\" is not allowed; add the name to "
                + NAMES
                + " (or to --host-whitelist), or enable access tokens (docs/operate/security.md)");
  }
}
