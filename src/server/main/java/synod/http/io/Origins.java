package synod.http.io;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import synod.node.config.Hosts;
import synod.node.config.Members;
import synod.node.config.NodeConfig;

/**
 * Cross-origin rules (CORS). The live page of one node may call the other nodes, so that the page
 * keeps working when its own node fails. Unless their origin is configured, pages of other websites
 * cannot read responses or send requests that need a preflight. If the node requires no tokens, all
 * requests from such pages are refused.
 */
public final class Origins {
  private static final String LOOPBACK = "127.0.0.1";
  private static final String ORIGIN = "Access-Control-Allow-Origin";

  private static final String NAMES = "synod.security.host-names";

  /**
   * Matches an IPv4 address or a bracketed IPv6 address, neither of which can be a website's domain
   * name.
   */
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");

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
  public Origins(NodeConfig config, Supplier<Members> members) {
    this.config = config;
    this.members = members;
    this.known = of(members.get());
  }

  private Known known() {
    Members present = members.get();
    if (known.members != present) {
      known = of(present);
    }
    return known;
  }

  private Known of(Members present) {
    Set<String> all = new LinkedHashSet<>();
    Set<String> names = new HashSet<>();
    String scheme = config.security().clientTls().isPresent() ? "https" : "http";
    config.security().hostNames().forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
    names.add(config.self().host().toLowerCase(Locale.ROOT));
    names.add(config.listening().host().toLowerCase(Locale.ROOT));
    for (NodeConfig.Node node : present.nodes()) {
      names.add(node.host().toLowerCase(Locale.ROOT));
      all.add(origin(scheme, node.host(), node.httpPort()));
      if (node.host().equals(LOOPBACK)) {
        // Users may type localhost instead of the loopback address.
        all.add(origin(scheme, "localhost", node.httpPort()));
      }
    }
    return new Known(present, all, names);
  }

  private static String origin(String scheme, String host, int port) {
    return scheme + "://" + Hosts.withPort(host, port);
  }

  /** The origins of the cluster's live pages. */
  public Set<String> all() {
    return known().all;
  }

  /** The response to a browser's preflight request; empty for any other request. */
  public Optional<HttpResponse> preflight(HttpRequest request) {
    if (!request.method().equals("OPTIONS")
        || request.getHeader("Access-Control-Request-Method").isEmpty()) {
      return Optional.empty();
    }
    return allowed(request)
        .map(
            origin ->
                HttpResponse.create()
                    .withStatus(204)
                    .addHeader(ORIGIN, origin)
                    .addHeader("Vary", "Origin")
                    .addHeader("Access-Control-Allow-Methods", "GET, PUT, POST, DELETE")
                    .addHeader(
                        "Access-Control-Allow-Headers",
                        "Authorization, Content-Type, If-Match, If-None-Match, Last-Event-ID")
                    .addHeader("Access-Control-Max-Age", "600"));
  }

  /** Adds the headers that let another node's page read the response. */
  public void mark(HttpRequest request, HttpResponse response) {
    allowed(request)
        .ifPresent(
            origin ->
                response
                    .addHeader(ORIGIN, origin)
                    .addHeader("Vary", "Origin")
                    .addHeader(
                        "Access-Control-Expose-Headers",
                        "ETag, Synod-Node, Synod-Revision, Synod-Slot"));
  }

  /**
   * Refuses requests that another website may have caused a browser to send: requests for an
   * unknown host name (DNS rebinding), and requests from another site's pages. This check is needed
   * only if the node requires no token, because such pages cannot present one.
   *
   * @throws Problem if the request is refused; the message names the setting to change
   */
  void refuseForeignPages(HttpRequest request) {
    String authority = request.getHeader("Host").orElse("");
    String host = authority.replaceFirst(":[0-9]*$", "").toLowerCase(Locale.ROOT);
    // A host name without a dot cannot be registered as a public domain.
    boolean isOurs =
        !host.contains(".")
            || ADDRESS.matcher(host).matches()
            || host.endsWith(".localhost")
            || known().names.contains(host)
            || known().names.contains("*");
    if (!isOurs) {
      throw new Problem(
          Problem.Type.FORBIDDEN,
          "this node isn't known as "
              + host
              + "; if it should be, add the name to "
              + NAMES
              + " (or to --host-whitelist), or give it tokens (docs/security.md)");
    }
    Optional<String> origin = request.getHeader("Origin");
    if (origin.isPresent()
        && allowed(request).isEmpty()
        && !origin.get().replaceFirst("^https?://", "").equalsIgnoreCase(authority)) {
      throw new Problem(
          Problem.Type.FORBIDDEN,
          "pages from "
              + origin.get()
              + " may not use this node: without tokens (docs/security.md) only the cluster's own"
              + " pages and those in synod.security.cors-origins (or --cors) may");
    }
  }

  private Optional<String> allowed(HttpRequest request) {
    return request
        .getHeader("Origin")
        .filter(origin -> all().contains(origin) || config.security().allowsOrigin(origin));
  }
}
