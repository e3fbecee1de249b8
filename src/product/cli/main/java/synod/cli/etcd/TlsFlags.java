package synod.cli.etcd;

import static com.typesafe.config.ConfigUtil.quoteString;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.net.Listener;
import synod.net.Listener.Service;
import synod.platform.io.SecretFile;

/** Translates etcd's TLS flags into the settings under {@code synod.security}. */
public final class TlsFlags {
  private static final String PEERS = "synod.security.tls.";
  private static final String CLIENTS = "synod.security.client-tls.";

  private final EtcdFlags flags;
  private final List<Listener> listeners;
  private final List<URI> peerUrls;

  /**
   * @param peerUrls the URL on which this member listens for peers, and the peer URLs of all
   *     members
   */
  public TlsFlags(EtcdFlags flags, List<Listener> listeners, List<URI> peerUrls) {
    this.flags = flags;
    this.listeners = listeners;
    this.peerUrls = peerUrls;
  }

  /**
   * Returns the settings, and generates any self-signed certificates that they need.
   *
   * @param data the directory for generated certificates
   * @throws CommandFailedException if a required flag is missing
   */
  public Map<String, String> settings(Path data) {
    Map<String, String> values = new HashMap<>();
    copy(values, "tls-min-version", CLIENTS + "min-version");
    copy(values, "tls-max-version", CLIENTS + "max-version");
    copyList(values, "cipher-suites", CLIENTS + "cipher-suites");
    if (peersUseTls()) {
      addPeers(values, data);
    }
    if (listeners.stream().anyMatch(Listener::hasTls)) {
      addClients(values, data);
    }
    values.replaceAll((setting, value) -> quoteString(value));
    return values;
  }

  /** Whether all connections to peers use TLS. Otherwise none does. */
  public boolean peersUseTls() {
    return peerUrls.stream().anyMatch(url -> url.getScheme().equals("https"));
  }

  private boolean peersAreAnonymous() {
    return flags.isOn("peer-auto-tls") && flags.text("peer-cert-file").isEmpty();
  }

  private void addPeers(Map<String, String> values, Path data) {
    if (peersAreAnonymous()) {
      String file = generated(data.resolve("auto-tls-peer.pem"), peerUrls.stream());
      Stream.of("certificate", "key", "ca").forEach(setting -> values.put(PEERS + setting, file));
      values.put(PEERS + "peers", "anyone");
      return;
    }
    String reason = "peer URLs with https need";
    values.put(PEERS + "certificate", required("peer-cert-file", reason));
    values.put(PEERS + "key", required("peer-key-file", reason));
    values.put(PEERS + "ca", required("peer-trusted-ca-file", reason));
    values.put(PEERS + "peers", "ca");
    boolean skipsIncoming = flags.isOn("peer-skip-client-san-verification");
    values.put(PEERS + "check-addresses", skipsIncoming ? "outgoing" : "both");
    if (anyOf("peer-client-cert-file", "peer-client-key-file")) {
      reason = "a separate client certificate for peers needs";
      values.put(PEERS + "client-certificate", required("peer-client-cert-file", reason));
      values.put(PEERS + "client-key", required("peer-client-key-file", reason));
    }
    copy(values, "peer-crl-file", PEERS + "crl");
    copyList(values, "peer-cert-allowed-cn", PEERS + "allowed-common-names");
    copyList(values, "peer-cert-allowed-hostname", PEERS + "allowed-hosts");
  }

  private void addClients(Map<String, String> values, Path data) {
    if (flags.isOn("auto-tls") && flags.text("cert-file").isEmpty()) {
      String file =
          generated(data.resolve("auto-tls-client.pem"), listeners.stream().map(Listener::url));
      Stream.of("certificate", "key").forEach(setting -> values.put(CLIENTS + setting, file));
    } else {
      values.put(CLIENTS + "certificate", required("cert-file", "client URLs with https need"));
      values.put(CLIENTS + "key", required("key-file", "client URLs with https need"));
    }
    if (checksClients()) {
      values.put(CLIENTS + "ca", required("trusted-ca-file", "checks of client certificates need"));
      values.put(CLIENTS + "require-certificate", "on");
      copy(values, "client-crl-file", CLIENTS + "crl");
      copyList(values, "client-cert-allowed-cn", CLIENTS + "allowed-common-names");
      copyList(values, "client-cert-allowed-hostname", CLIENTS + "allowed-hosts");
    }
  }

  /** As in etcd, configuring a client CA is enough to make client certificates mandatory. */
  private boolean checksClients() {
    return flags.isOn("client-cert-auth")
        || anyOf(
            "trusted-ca-file",
            "client-crl-file",
            "client-cert-allowed-cn",
            "client-cert-allowed-hostname");
  }

  private boolean anyOf(String... names) {
    return Stream.of(names).anyMatch(name -> flags.text(name).isPresent());
  }

  private String generated(Path file, Stream<URI> urls) {
    long years = flags.number("self-signed-cert-validity").orElse(1L);
    if (years < 1 || years > 1_000) {
      throw new CommandFailedException("--self-signed-cert-validity must be 1 to 1000 years");
    }
    SelfSignedCertificate.provide(file, urls.map(URI::getHost).distinct().toList(), (int) years);
    return file.toString();
  }

  private void copy(Map<String, String> values, String flag, String setting) {
    flags.text(flag).ifPresent(value -> values.put(setting, value));
  }

  private void copyList(Map<String, String> values, String flag, String setting) {
    // A list of empty names must not become an empty list, which would allow every name.
    if (anyOf(flag) && flags.list(flag).isEmpty()) {
      throw EtcdFlags.invalid(flag, flags.text(flag).orElseThrow(), "lists no name");
    }
    flags.text(flag).ifPresent(given -> values.put(setting, String.join(",", flags.list(flag))));
  }

  private String required(String flag, String reason) {
    return flags.text(flag).orElseThrow(() -> new CommandFailedException(reason + " --" + flag));
  }

  /** Returns warnings about connections and key files that are less protected than they seem. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (anyOf("cert-file") || flags.isOn("auto-tls") || checksClients()) {
      listeners.stream()
          .filter(each -> !each.hasTls() && !each.services().contains(Service.MONITORING))
          .map(each -> each.url() + " serves clients without TLS and without client certificates")
          .forEach(warnings::add);
    }
    if (peersUseTls() && peersAreAnonymous()) {
      warnings.add("With --peer-auto-tls, anyone who can reach the peer URL can act as a member.");
    } else if (!peersUseTls() && (anyOf("peer-cert-file") || flags.isOn("peer-auto-tls"))) {
      warnings.add("Members communicate without TLS, because the peer URLs start with http.");
    }
    Stream.of("key-file", "peer-key-file", "peer-client-key-file")
        .flatMap(flag -> flags.file(flag).stream())
        .distinct()
        .forEach(file -> exposure(file).ifPresent(warnings::add));
    return warnings;
  }

  private static Optional<String> exposure(Path file) {
    try {
      return SecretFile.exposure(file);
    } catch (IOException e) {
      // If the file is needed, the error is reported when the configuration is loaded.
      return Optional.empty();
    }
  }
}
