package synod.cli.node;

import static com.typesafe.config.ConfigUtil.quoteString;

import com.typesafe.config.Config;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Durations;
import synod.etcd.admin.EtcdOptions;
import synod.etcd.rpc.Listener;
import synod.etcd.rpc.Listener.Service;
import synod.model.RequestLimits;
import synod.node.config.Hosts;
import synod.node.security.SecretFile;

/** Translates etcd's flags into the settings of a node. */
final class EtcdSettings {
  private static final String CLIENT_URL = "http://localhost:2379";
  private static final String PEER_URL = "http://localhost:2380";
  private static final String ADVERTISED = "initial-advertise-peer-urls";

  /**
   * The longest token lifetime that the configuration accepts. Clients log in again when a token
   * expires.
   */
  private static final long MAX_TOKEN_SECONDS = 3_600;

  /** The minimum storage quota. A single value could exceed a smaller quota. */
  private static final long MIN_QUOTA_BYTES = 1 << 20;

  /** The subdirectory of --data-dir in which etcd stores its data. */
  private static final String DATA_OF_ETCD = "member";

  private final EtcdFlags flags;
  private final String name;
  private final List<URI> clientUrls;
  private final List<Listener> listeners = new ArrayList<>();
  private final URI peerUrl;

  /** Peer URLs by member. */
  private final Map<String, URI> members = new LinkedHashMap<>();

  private final EtcdCluster cluster;

  /**
   * @throws CommandFailedException if the flags are invalid
   */
  EtcdSettings(EtcdFlags flags) {
    this.flags = flags;
    name = flags.text("name").orElse("default");
    clientUrls = urls("listen-client-urls", CLIENT_URL);
    peerUrl = urls("listen-peer-urls", PEER_URL).get(0);
    readMembers();
    boolean httpIsSeparate = flags.text("listen-client-http-urls").isPresent();
    listen("listen-client-urls", clientUrls, httpIsSeparate ? Set.of(Service.GRPC) : Listener.ALL);
    listen("listen-client-http-urls", Set.of(Service.JSON, Service.SYNOD_HTTP));
    listen("listen-metrics-urls", Set.of(Service.MONITORING));
    cluster =
        new EtcdCluster(
            dataDirectory(),
            name,
            clusterName(),
            members,
            flags.text("initial-cluster-state").filter("existing"::equals).isPresent(),
            flags.list(ADVERTISED).stream().findFirst().map(url -> url(ADVERTISED, url)),
            clientUrls.get(0).getPort());
  }

  private Path dataDirectory() {
    return flags.file("data-dir").orElse(Path.of(name + ".etcd"));
  }

  EtcdCluster cluster() {
    return cluster;
  }

  private List<URI> urls(String flag, String otherwise) {
    List<String> given = flags.list(flag);
    return (given.isEmpty() ? List.of(otherwise) : given)
        .stream().map(url -> url(flag, url)).toList();
  }

  private static URI url(String flag, String text) {
    try {
      URI url = URI.create(text);
      if (List.of("http", "https").contains(url.getScheme())
          && url.getHost() != null
          && url.getPort() > 0
          && url.getPath().length() < 2) {
        return url;
      }
    } catch (IllegalArgumentException e) {
      // Fall through to the error below, which is more helpful than the parser's message.
    }
    throw new CommandFailedException(
        "--" + flag + ": " + text + " must be like http://HOST:PORT or https://HOST:PORT");
  }

  private void readMembers() {
    URI own = urls(ADVERTISED, peerUrl.toString()).get(0);
    for (String member : flags.list("initial-cluster")) {
      int end = member.indexOf('=');
      if (end < 1) {
        throw new CommandFailedException("--initial-cluster: " + member + " must be like NAME=URL");
      }
      // A member may have several peer URLs; only the first is used.
      members.putIfAbsent(
          member.substring(0, end), url("initial-cluster", member.substring(end + 1)));
    }
    if (members.isEmpty()) {
      members.put(name, own);
    }
    if (!members.containsKey(name)) {
      throw new CommandFailedException(
          "--initial-cluster lacks this member, --name "
              + name
              + ": it has "
              + String.join(", ", members.keySet()));
    }
  }

  private void listen(String flag, Set<Service> services) {
    listen(flag, flags.list(flag).stream().map(url -> url(flag, url)).toList(), services);
  }

  private void listen(String flag, List<URI> urls, Set<Service> services) {
    for (URI url : new LinkedHashSet<>(urls)) {
      if (listeners.stream()
          .anyMatch(each -> each.url().getAuthority().equals(url.getAuthority()))) {
        throw new CommandFailedException(
            "--" + flag + ": " + url.getAuthority() + " is used twice; give each URL its own port");
      }
      listeners.add(new Listener(url, services));
    }
  }

  /**
   * Returns configuration warnings. They cover URLs that don't use TLS although certificates are
   * configured, world-readable key files, and a request size limit that exceeds the supported
   * maximum.
   */
  List<String> warnings() {
    boolean wantsTls = flags.text("cert-file").isPresent() || needsClientCertificates();
    Stream<String> plainUrls =
        listeners.stream()
            .filter(each -> wantsTls && !each.hasTls())
            .filter(each -> !each.services().contains(Service.MONITORING))
            .map(
                each -> each.url() + " serves clients without TLS and without client certificates");
    Stream<String> openKeys =
        Stream.of("key-file", "peer-key-file")
            .flatMap(flag -> flags.text(flag).stream())
            .distinct()
            .flatMap(file -> exposure(file).stream());
    Stream<String> lowered =
        flags
            .number("max-request-bytes")
            .filter(bytes -> bytes > RequestLimits.HIGHEST.maxBytes())
            .map(bytes -> "--max-request-bytes is lowered to its maximum, 32 MiB")
            .stream();
    return Stream.of(plainUrls, openKeys, lowered).flatMap(each -> each).toList();
  }

  private static Optional<String> exposure(String file) {
    try {
      return SecretFile.exposure(Path.of(file));
    } catch (IOException e) {
      // Ignore the error here. If the file is needed, the error is reported when the configuration
      // is loaded.
      return Optional.empty();
    }
  }

  /** As in etcd, configuring a client CA is enough to make client certificates mandatory. */
  private boolean needsClientCertificates() {
    return flags.isOn("client-cert-auth") || flags.file("trusted-ca-file").isPresent();
  }

  /**
   * Returns the node's complete configuration.
   *
   * @throws synod.node.config.ConfigurationException if it can't be read
   */
  Config config() {
    Path data = dataDirectory();
    if (Files.isDirectory(data.resolve(DATA_OF_ETCD)) && !Files.exists(data.resolve(name))) {
      throw new CommandFailedException(
          "--data-dir "
              + data
              + " has data of etcd, which can't be read here; docs/etcd.md shows how to move it");
    }
    Map<String, String> settings = new HashMap<>();
    settings.put("synod.data-directory", quoteString(data.toString()));
    settings.put("synod.listen.host", quoteString(Hosts.bare(peerUrl.getHost())));
    settings.put("synod.listen.akka-port", Integer.toString(peerUrl.getPort()));
    // Match etcd, which also accepts any client when it is started without certificates.
    settings.put("synod.security.allow-insecure", "on");
    // etcd accepts world-readable key files, and Kubernetes mounts Secrets with mode 644 by
    // default.
    settings.put("synod.security.allow-open-key-files", "on");
    addPeerTls(settings);
    addClientTls(settings);
    addLimits(settings);
    settings.putAll(EtcdRetention.settings(flags));
    return cluster.config(settings);
  }

  private void addLimits(Map<String, String> settings) {
    long quota = flags.number("quota-backend-bytes").orElse(0L);
    if (quota > 0) {
      settings.put("synod.storage.quota", Long.toString(Math.max(MIN_QUOTA_BYTES, quota)));
    }
    flags
        .number("max-txn-ops")
        .filter(count -> count > 0)
        .map(count -> Math.min(count, Integer.MAX_VALUE))
        .ifPresent(count -> settings.put("synod.limits.max-txn-ops", count.toString()));
    flags
        .number("max-request-bytes")
        .filter(bytes -> bytes > 0)
        .map(bytes -> Math.min(bytes, RequestLimits.HIGHEST.maxBytes()))
        .ifPresent(bytes -> settings.put("synod.limits.max-request-bytes", bytes.toString()));
    long tokenTtl = flags.number("auth-token-ttl").orElse(0L);
    if (tokenTtl > 0) {
      settings.put("synod.security.user-token-ttl", Math.min(tokenTtl, MAX_TOKEN_SECONDS) + " s");
    }
    flags
        .number("heartbeat-interval")
        .ifPresent(millis -> settings.put("synod.timing.heartbeat-interval", millis + " ms"));
    Optional<Long> election = flags.number("election-timeout");
    if (election.isPresent()) {
      settings.put("synod.timing.election-timeout-min", election.get() + " ms");
      settings.put("synod.timing.election-timeout-max", 2 * election.get() + " ms");
    }
  }

  /**
   * Derives the cluster name from etcd's cluster token, replacing characters that are not allowed
   * in a name.
   */
  private String clusterName() {
    String token = flags.text("initial-cluster-token").orElse("etcd-cluster");
    return token.replaceAll("[^a-zA-Z0-9_-]", "-").replaceFirst("^[_-]", "c");
  }

  private void addPeerTls(Map<String, String> settings) {
    if (Stream.concat(Stream.of(peerUrl), members.values().stream())
        .anyMatch(url -> url.getScheme().equals("https"))) {
      String tls = "synod.security.tls.";
      settings.put(tls + "peers", "ca");
      settings.put(tls + "certificate", required("peer-cert-file", "peer URLs with https need"));
      settings.put(tls + "key", required("peer-key-file", "peer URLs with https need"));
      settings.put(tls + "ca", required("peer-trusted-ca-file", "peer URLs with https need"));
    }
  }

  private void addClientTls(Map<String, String> settings) {
    String tls = "synod.security.client-tls.";
    for (String flag : List.of("tls-min-version", "tls-max-version", "cipher-suites")) {
      flags
          .text(flag)
          .ifPresent(value -> settings.put(tls + flag.replace("tls-", ""), quoteString(value)));
    }
    if (listeners.stream().noneMatch(Listener::hasTls)) {
      return;
    }
    settings.put(tls + "certificate", required("cert-file", "client URLs with https need"));
    settings.put(tls + "key", required("key-file", "client URLs with https need"));
    if (needsClientCertificates() || flags.text("client-crl-file").isPresent()) {
      settings.put(
          tls + "ca", required("trusted-ca-file", "--client-cert-auth and --client-crl-file need"));
      settings.put(tls + "require-certificate", "on");
      flags.text("client-crl-file").ifPresent(file -> settings.put(tls + "crl", quoteString(file)));
    }
  }

  private String required(String flag, String reason) {
    return quoteString(
        flags.text(flag).orElseThrow(() -> new CommandFailedException(reason + " --" + flag)));
  }

  /** Returns the options of the node's etcd server. */
  EtcdOptions options() {
    return new EtcdOptions(
        name,
        List.copyOf(listeners),
        urls("advertise-client-urls", clientUrls.get(0).toString()).stream()
            .map(URI::toString)
            .toList(),
        flags.isOn("client-cert-auth"),
        flags.number("max-concurrent-streams").orElse(EtcdOptions.MAX_STREAMS),
        Stream.of("watch-progress-notify-interval", "experimental-watch-progress-notify-interval")
            .flatMap(flag -> flags.text(flag).map(value -> duration(flag, value)).stream())
            .findFirst()
            .orElse(EtcdOptions.PROGRESS_INTERVAL));
  }

  private static Duration duration(String flag, String text) {
    return Durations.parse(text)
        .orElseThrow(
            () ->
                new CommandFailedException(
                    "--" + flag + ": " + text + " must be like 10m or 500ms"));
  }
}
