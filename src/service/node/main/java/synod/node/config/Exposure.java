package synod.node.config;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.membership.Hosts;

/**
 * The ports of a node that other machines can reach, and that lack some protection.
 *
 * @param anonymous the client URLs that ask for neither a token nor a certificate
 * @param plain the client URLs without TLS
 * @param peerAddress the address for peers, if it does not authenticate them
 */
public record Exposure(List<String> anonymous, List<String> plain, Optional<String> peerAddress) {
  /** The exposure of a node that is protected, or listens only on the loopback interface. */
  public static final Exposure NONE = new Exposure(List.of(), List.of(), Optional.empty());

  /**
   * @param clientUrls all URLs that serve clients
   * @param needsToken whether every client must present a token, or log in
   * @param needsCertificate whether every client that uses TLS must present a certificate
   */
  static Exposure of(
      List<String> clientUrls,
      boolean needsToken,
      boolean needsCertificate,
      Optional<String> peerAddress) {
    List<String> reachable = clientUrls.stream().filter(Exposure::isReachable).toList();
    List<String> plain = reachable.stream().filter(url -> !url.startsWith("https:")).toList();
    return new Exposure(
        needsToken ? List.of() : needsCertificate ? plain : reachable, plain, peerAddress);
  }

  private static boolean isReachable(String url) {
    String host = URI.create(url).getHost();
    return host == null || !SecurityReader.isLoopback(Hosts.bare(host));
  }

  /** Says what is unprotected, in words that follow the node's name; empty if nothing is. */
  public Optional<String> describe(boolean hasUsers) {
    List<String> parts = new ArrayList<>();
    if (!anonymous.isEmpty() && !hasUsers) {
      parts.add("without users, every client has full access at " + String.join(", ", anonymous));
    }
    if (!plain.isEmpty()) {
      parts.add("clients use no TLS at " + String.join(", ", plain));
    }
    peerAddress.ifPresent(address -> parts.add("anyone can act as a member at " + address));
    return parts.isEmpty()
        ? Optional.empty()
        : Optional.of("is open to its network: " + String.join("; ", parts));
  }

  /** Says in one sentence how to protect a node. */
  public static String remedy(boolean usesEtcdFlags) {
    return usesEtcdFlags
        ? "To protect it, use https URLs with etcd's TLS flags and --client-cert-auth; see docs/reference/etcd.md."
        : "To protect it, set up TLS and tokens; see docs/operate/security.md.";
  }
}
