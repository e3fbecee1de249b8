package synod.node.config;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.node.security.AccessTokens;
import synod.node.security.AllowedNames;
import synod.node.security.ClientTls;
import synod.node.security.LocalAccess;
import synod.node.security.Tls;
import synod.node.security.TlsSettings;
import synod.node.security.TlsSettings.AddressCheck;
import synod.node.security.TlsSettings.Identity;
import synod.node.security.TlsSettings.Peers;

/**
 * Reads and validates {@code synod.security}, the files that it names, and {@code
 * synod.chaos.http}. Reports problems to its {@link Settings} and continues, so its result is valid
 * only if there are none.
 */
final class SecurityReader {
  private static final String SECURITY = "synod.security";
  private static final String INSECURE = SECURITY + ".allow-insecure";
  private static final String TOKENS = SECURITY + ".tokens-file";
  private static final String OPERATOR_TOKENS = SECURITY + ".operator-tokens-file";
  private static final String TOOLS = SECURITY + ".tools";
  static final String TLS = SECURITY + ".tls";

  /** Placeholder for the node's name in a path. */
  private static final String NODE = "{node}";

  private static final Pattern PEERS = Pattern.compile("shared-name|ca|anyone");
  private static final Pattern ADDRESSES = Pattern.compile("both|outgoing|off");
  private static final Pattern ANY_OR_NOTHING = Pattern.compile(".*");

  /**
   * Matches addresses that only this machine can reach. Host names other than localhost are
   * excluded because they may resolve to any address.
   */
  private static final Pattern LOOPBACK =
      Pattern.compile("localhost|127(\\.[0-9]{1,3}){3}|::1|(0+:){7}0*1");

  private final Settings settings;

  /** This node; null if the configuration does not list it. */
  private final @Nullable Member self;

  SecurityReader(Settings settings, @Nullable Member self) {
    this.settings = settings;
    this.self = self;
  }

  /**
   * @param listening this node with its bind address; null if the configuration does not list it
   * @param etcdClientUrls the URLs that replace the node's client port; empty if none do
   */
  NodeConfig.Security read(@Nullable Member listening, List<String> etcdClientUrls) {
    boolean chaosOverHttp = settings.flag("synod.chaos.http");
    boolean allowInsecure = settings.flag(INSECURE);
    List<String> tlsFiles = Stream.of("certificate", "key", "ca").map(this::tlsFile).toList();
    String tokensFile = text(TOKENS);
    String operatorFile = text(OPERATOR_TOKENS);
    List<String> hostNames = settings.words(SECURITY + ".host-names");
    List<String> origins = settings.words(SECURITY + ".cors-origins");
    Duration userTokenTtl = settings.duration(SECURITY + ".user-token-ttl");
    boolean keyMayBeOpen = settings.flag(SECURITY + ".allow-open-key-files");
    // Only tools use this certificate, but a node reports mistakes in all of its settings.
    toolIdentity();
    Peers peers = peers();
    Optional<Tls> tls = tls(tlsFiles, peers, keyMayBeOpen);
    Optional<ClientTls> clientTls =
        new ClientTlsReader(settings, setting -> path(file(setting)).orElse(null), keyMayBeOpen)
            .read(tls);
    if (self == null || listening == null) {
      return NodeConfig.Security.NONE;
    }
    Optional<String> reachable =
        Stream.of(self.host(), listening.host()) // An invalid host has its own error.
            .filter(host -> Hosts.isValid(host) && !isLoopback(host))
            .findFirst();
    boolean lacksTls = tlsFiles.stream().allMatch(String::isEmpty) || peers == Peers.ANYONE;
    if (!allowInsecure && settings.valid(INSECURE)) {
      refuseInsecure(self, reachable, lacksTls, tokensFile.isEmpty());
    }
    List<String> clientUrls =
        !etcdClientUrls.isEmpty() || listening.clientPort() == 0
            ? etcdClientUrls
            : reachable.map(host -> listening.withHost(host).url(clientTls.isPresent())).stream()
                .toList();
    Exposure exposure =
        Exposure.of(
            clientUrls,
            !tokensFile.isEmpty(),
            clientTls.filter(each -> each.policy().requiresCertificate()).isPresent(),
            reachable
                .filter(any -> lacksTls)
                .map(host -> Hosts.withPort(host, listening.peerPort())));
    Optional<AccessTokens> tokens =
        tokensFile.isEmpty()
            ? tokens(OPERATOR_TOKENS, operatorFile).map(AccessTokens::optional)
            : tokens(TOKENS, tokensFile);
    return new NodeConfig.Security(
        tls,
        clientTls,
        tokens,
        chaosOverHttp,
        Set.copyOf(hostNames),
        Set.copyOf(origins),
        userTokenTtl,
        exposure);
  }

  /** Locates the files for HTTP access to the node, without reading them. */
  LocalAccess localAccess() {
    boolean isSeparate = !text(ClientTlsReader.PATH + ".certificate").isEmpty();
    Optional<Path> ca = path(isSeparate ? file(ClientTlsReader.PATH + ".ca") : "");
    return new LocalAccess(
        ca.or(() -> path(tlsFile("ca"))),
        toolIdentity(),
        path(text(TOKENS)).or(() -> path(text(OPERATOR_TOKENS))));
  }

  private Optional<Identity> toolIdentity() {
    Optional<Path> certificate = path(text(TOOLS + ".certificate"));
    Optional<Path> key = path(text(TOOLS + ".key"));
    if (certificate.isPresent() != key.isPresent()) {
      settings.problem(TOOLS, "needs both certificate and key");
    }
    return certificate.flatMap(file -> key.map(secret -> new Identity(file, secret)));
  }

  private static Optional<Path> path(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text));
  }

  private String tlsFile(String name) {
    return file(TLS + "." + name);
  }

  private String file(String setting) {
    return text(setting).replace(NODE, self == null ? NODE : self.name());
  }

  private String text(String path) {
    return settings.text(path, ANY_OR_NOTHING, "text");
  }

  /** Whether a host is a loopback address on every machine. */
  static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host).matches();
  }

  private void refuseInsecure(
      Member self, Optional<String> reachable, boolean lacksTls, boolean lacksTokens) {
    if (reachable.isPresent() && (lacksTls || lacksTokens)) {
      settings.problem(
          SECURITY,
          names ->
              String.format(
                  Locale.ROOT,
                  "other machines can reach %s at %s, so it needs %s; docs/operate/security.md shows how, or %s = on lets everybody in",
                  self.name(),
                  reachable.get(),
                  Stream.of(
                          lacksTls ? "TLS (" + names.apply(TLS) + ")" : "",
                          lacksTokens ? "tokens (" + TOKENS + ")" : "")
                      .filter(word -> !word.isEmpty())
                      .collect(Collectors.joining(" and ")),
                  INSECURE));
    }
  }

  private Peers peers() {
    return switch (settings.text(TLS + ".peers", PEERS, "shared-name, ca or anyone")) {
      case "ca" -> Peers.CA;
      case "anyone" -> Peers.ANYONE;
      default -> Peers.SHARED_NAME;
    };
  }

  private AddressCheck addressCheck() {
    return switch (settings.text(TLS + ".check-addresses", ADDRESSES, "both, outgoing or off")) {
      case "both" -> AddressCheck.BOTH;
      case "off" -> AddressCheck.OFF;
      default -> AddressCheck.OUTGOING;
    };
  }

  /** Reads the two lists of names below the given path. */
  static AllowedNames allowedNames(Settings settings, String path) {
    return new AllowedNames(
        settings.words(path + ".allowed-common-names"), settings.words(path + ".allowed-hosts"));
  }

  private Optional<Tls> tls(List<String> files, Peers peers, boolean keyMayBeOpen) {
    Optional<Path> clientCertificate = path(tlsFile("client-certificate"));
    Optional<Path> clientKey = path(tlsFile("client-key"));
    Optional<Path> crl = path(tlsFile("crl"));
    AllowedNames names = allowedNames(settings, TLS);
    AddressCheck addresses = addressCheck();
    if (clientCertificate.isPresent() != clientKey.isPresent()) {
      settings.problem(TLS, "needs both client-certificate and client-key");
      return Optional.empty();
    }
    if (self == null || files.stream().allMatch(String::isEmpty)) {
      return Optional.empty();
    }
    if (files.stream().anyMatch(String::isEmpty)) {
      settings.problem(TLS, "needs all of certificate, key and ca");
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Tls(
              new TlsSettings(
                  new Identity(Path.of(files.get(0)), Path.of(files.get(1))),
                  clientCertificate.map(file -> new Identity(file, clientKey.orElseThrow())),
                  Path.of(files.get(2)),
                  crl,
                  peers,
                  addresses,
                  names,
                  keyMayBeOpen)));
    } catch (IOException e) {
      settings.problem(TLS, e);
      return Optional.empty();
    }
  }

  private Optional<AccessTokens> tokens(String setting, String file) {
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(AccessTokens.read(Path.of(file)));
    } catch (IOException e) {
      settings.problem(setting, e);
      return Optional.empty();
    }
  }
}
