package synod.cli.node;

import static com.typesafe.config.ConfigUtil.quoteString;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.admin.etcd.EtcdOptions;
import synod.cli.etcd.EtcdFlags;
import synod.cli.etcd.RetentionFlags;
import synod.cli.etcd.TlsFlags;
import synod.cli.io.CommandFailedException;
import synod.membership.Hosts;
import synod.model.internal.RequestLimits;
import synod.net.Http2Options;
import synod.net.Listener;
import synod.net.Listener.Service;
import synod.node.config.Addresses;
import synod.node.config.AkkaSettings;
import synod.node.config.ConfigReader;
import synod.node.config.Exposure;
import synod.node.config.FreePorts;
import synod.node.config.NodeConfig;
import synod.storage.backup.EtcdDirectory;

/** Translates etcd's flags into the settings of a node. */
final class EtcdSettings {
  private static final String CLIENT_URL = "http://localhost:2379";
  private static final String PEER_URL = "http://localhost:2380";
  private static final String ALLOW_INSECURE = "allow-insecure";
  private static final String ADVERTISED = "initial-advertise-peer-urls";
  private static final String REQUEST_TIMEOUT = "synod.timing.request-timeout";
  private static final Pattern SCHEME = Pattern.compile("^[a-zA-Z]+:");
  private static final int MAX_PORT = 65_535;

  /** The default of {@code --election-timeout} in etcd. */
  private static final long ETCD_ELECTION_MILLIS = 1_000;

  /**
   * Half of the longest timeout that the configuration accepts, because the maximum is twice it.
   */
  private static final long MAX_ELECTION_MILLIS = 1_800_000;

  /** As in etcd, which raises a shorter interval to this one. */
  private static final Duration MIN_PROGRESS_INTERVAL = Duration.ofMillis(100);

  /** The default of {@code synod.timing.request-timeout-max}, which no timeout may exceed. */
  private static final long MAX_REQUEST_MILLIS = 60_000;

  /**
   * The longest token lifetime that the configuration accepts. Clients log in again when a token
   * expires.
   */
  private static final long MAX_TOKEN_SECONDS = 3_600;

  /** The minimum storage quota. A single value could exceed a smaller quota. */
  private static final long MIN_QUOTA_BYTES = 1 << 20;

  private final EtcdFlags flags;
  private final String name;
  private final List<URI> clientUrls;
  private final URI peerUrl;

  /** The client listeners, each with the flag that sets it. */
  private final Map<Listener, String> listeners = new LinkedHashMap<>();

  /** Peer URLs by member. */
  private final Map<String, URI> members = new LinkedHashMap<>();

  /** The ports that replace port 0, so that a listener and its advertised URL get the same port. */
  private final Map<String, Integer> freePorts = new HashMap<>();

  private final TlsFlags tls;
  private final EtcdCluster cluster;

  /**
   * @throws CommandFailedException if the flags are invalid
   */
  EtcdSettings(EtcdFlags flags) {
    this.flags = flags;
    name = flags.text("name").orElse("default");
    if (name.equals(EtcdDirectory.MEMBER)) {
      throw new CommandFailedException(
          "--name member is reserved, because etcd uses that name in --data-dir; choose another name");
    }
    clientUrls = urls("listen-client-urls", CLIENT_URL);
    peerUrl = choosePeerUrl();
    readMembers();
    data().requireSupportedFormat();
    boolean joins = flags.choice("initial-cluster-state", "new", "existing").equals("existing");
    if (isForced() && (joins || members.size() > 1)) {
      data().requireDataToForce();
    }
    // Once the forced cluster has formed, the node needs the listed members to repair its disk.
    boolean formsAlone = isForced() && (!data().wasForced() || data().awaitsFormation());
    if (formsAlone) {
      members.keySet().retainAll(Set.of(name));
    }
    boolean httpIsSeparate = flags.text("listen-client-http-urls").isPresent();
    listen("listen-client-urls", clientUrls, httpIsSeparate ? Set.of(Service.GRPC) : Listener.ALL);
    listen("listen-client-http-urls", Set.of(Service.JSON, Service.SYNOD_HTTP));
    listen("listen-metrics-urls", Set.of(Service.MONITORING));
    tls =
        new TlsFlags(
            flags,
            List.copyOf(listeners.keySet()),
            Stream.concat(Stream.of(peerUrl), members.values().stream()).toList());
    cluster =
        new EtcdCluster(
            data(),
            name,
            members,
            joins && !formsAlone,
            flags.list(ADVERTISED).stream().findFirst().map(url -> url(ADVERTISED, url)),
            clientUrls.get(0).getPort());
  }

  private Path dataDirectory() {
    return flags.file("data-dir").orElse(Path.of(name + ".etcd"));
  }

  private boolean isForced() {
    return flags.isOn("force-new-cluster");
  }

  EtcdData data() {
    return new EtcdData(dataDirectory());
  }

  EtcdCluster cluster() {
    return cluster;
  }

  private List<URI> urls(String flag, String otherwise) {
    List<String> given = flags.list(flag);
    return (given.isEmpty() ? List.of(otherwise) : given)
        .stream().map(url -> url(flag, url)).toList();
  }

  private URI url(String flag, String text) {
    if (text.matches("unixs?:.*")) {
      throw new CommandFailedException(
          "--%s: %s is a Unix socket, which Synod does not support; use a TCP address such as http://127.0.0.1:PORT"
              .formatted(flag, text));
    }
    try {
      URI url =
          URI.create(
              SCHEME.matcher(text).replaceFirst(scheme -> scheme.group().toLowerCase(Locale.ROOT)));
      if (List.of("http", "https").contains(url.getScheme())
          && url.getHost() != null
          && url.getPort() >= 0
          && url.getPort() <= MAX_PORT
          && url.getPath().length() < 2) {
        return url.getPort() > 0 ? url : withFreePort(flag, url);
      }
    } catch (IllegalArgumentException e) {
      // Fall through to the error below, which is more helpful than the parser's message.
    }
    throw new CommandFailedException(
        Hosts.explained(
            "--" + flag + ": " + text + " must be like http://HOST:PORT or https://HOST:PORT",
            text));
  }

  private URI withFreePort(String flag, URI url) {
    String key =
        switch (flag) {
          case "listen-peer-urls", ADVERTISED, "initial-cluster" -> "peer";
          case "listen-client-urls", "advertise-client-urls" -> url.toString();
          default -> flag + url;
        };
    int port = freePorts.computeIfAbsent(key, unused -> FreePorts.find(1).get(0));
    return URI.create(url.getScheme() + "://" + url.getHost() + ":" + port);
  }

  /**
   * Chooses the one URL on which the node listens for peers: the advertised URL if it is listed,
   * otherwise preferably a URL that other machines can reach.
   */
  private URI choosePeerUrl() {
    List<URI> listed = urls("listen-peer-urls", PEER_URL);
    URI advertised = urls(ADVERTISED, listed.get(0).toString()).get(0);
    return listed.contains(advertised)
        ? advertised
        : listed.stream()
            .filter(url -> !url.getHost().matches("localhost|127\\..*|\\[::1]"))
            .findFirst()
            .orElse(listed.get(0));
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
      if (listeners.keySet().stream()
          .anyMatch(each -> each.url().getAuthority().equals(url.getAuthority()))) {
        throw new CommandFailedException(
            "--" + flag + ": " + url.getAuthority() + " is used twice; give each URL its own port");
      }
      listeners.put(new Listener(url, services), flag);
    }
  }

  /** Fails if a client URL cannot be bound. The node checks its peer URL when it starts. */
  void checkClientPorts() {
    listeners.forEach(
        (each, flag) ->
            Addresses.requireFree(
                name, Hosts.bare(each.url().getHost()), each.url().getPort(), "from --" + flag));
  }

  /** Returns warnings about flags that have no effect, or not the expected one. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>(flags.ignored());
    warnings.addAll(tls.warnings());
    if (flags.list("listen-peer-urls").size() > 1) {
      warnings.add("Of --listen-peer-urls, only " + peerUrl + " is used.");
    }
    if (flags.list(ADVERTISED).size() > 1) {
      warnings.add("Of --" + ADVERTISED + ", only the first URL is used.");
    }
    List<String> listed = flags.list("initial-cluster");
    if (listed.stream().map(each -> each.split("=", 2)[0]).distinct().count() < listed.size()) {
      warnings.add("Of --initial-cluster, only the first URL of each member is used.");
    }
    if (Stream.concat(members.values().stream(), cluster.advertised().stream())
        .anyMatch(url -> !url.getScheme().equals(peerUrl.getScheme()))) {
      warnings.add(
          "The peer URLs mix http and https, but this member reaches only members that use "
              + (tls.peersUseTls() ? "https" : "http")
              + ". See \"Change peer TLS\" in docs/reference/etcd.md.");
    }
    if (flags.number("max-request-bytes").orElse(0L) > RequestLimits.HIGHEST.maxBytes()) {
      warnings.add("--max-request-bytes is lowered to its maximum, 32 MiB.");
    }
    if (flags.text("backup-dir").isEmpty()
        && flags.text("backup-interval").or(() -> flags.text("backup-keep")).isPresent()) {
      warnings.add("No backups are made, because --backup-dir is missing.");
    }
    if (flags.number("auth-token-ttl").orElse(0L) > MAX_TOKEN_SECONDS) {
      warnings.add("--auth-token-ttl is lowered to its maximum, " + MAX_TOKEN_SECONDS + ".");
    }
    if (isForced() && data().wasForced()) {
      warnings.add(
          "Ignoring --force-new-cluster, which has taken effect already. Remove the flag. To force another cluster, which loses the writes that this member has not received, first delete "
              + data().forcedMarker()
              + ".");
    }
    return warnings;
  }

  /**
   * Prepares the data directory for a start, and returns the node's complete configuration. This
   * generates the certificates of {@code --auto-tls} and {@code --peer-auto-tls}, and records
   * whether {@code --force-new-cluster} is set. At the first start with that flag, it also takes
   * the node out of its old cluster. Blocks.
   *
   * @throws synod.node.config.ConfigurationException if the configuration cannot be read
   */
  Config prepareStart() {
    Path data = dataDirectory();
    data().requireUsable(members.keySet(), isForced());
    if (!isForced() && flags.list("initial-cluster").isEmpty()) {
      cluster.refuseImplicitRestore();
    }
    Map<String, String> settings = new HashMap<>();
    settings.put("synod.etcd-flags", "on");
    // etcd's flags name only one port for peers.
    settings.put(AkkaSettings.TRANSPORT, System.getProperty(AkkaSettings.TRANSPORT, "direct"));
    settings.put("synod.data-directory", quoteString(data.toString()));
    settings.put("synod.listen.host", quoteString(Hosts.bare(peerUrl.getHost())));
    settings.put("synod.listen.peer-port", Integer.toString(peerUrl.getPort()));
    // Match etcd, which also accepts any client when it is started without certificates.
    settings.put("synod.security.allow-insecure", "on");
    settings.put(
        ConfigReader.ETCD_CLIENT_URLS,
        listeners.keySet().stream()
            .filter(listener -> !listener.services().equals(Set.of(Service.MONITORING)))
            .map(listener -> listener.url().toString())
            .distinct()
            .map(ConfigUtil::quoteString)
            .collect(Collectors.joining(",", "[", "]")));
    // etcd accepts world-readable key files, and Kubernetes mounts Secrets with mode 644 by
    // default.
    settings.put("synod.security.allow-open-key-files", "on");
    settings.putAll(tls.settings(dataDirectory()));
    addBrowserRules(settings);
    addLimits(settings);
    addBackups(settings);
    settings.putAll(RetentionFlags.settings(flags));
    if (flags.text(ALLOW_INSECURE).isPresent() && !flags.isOn(ALLOW_INSECURE)) {
      requireProtection(ConfigReader.read(cluster.config(settings), cluster.node()));
    }
    if (!isForced()) {
      data().setForced(false);
    } else if (!data().wasForced()) {
      // Report invalid flags and files before the old data is replaced.
      ConfigReader.read(cluster.ofFlags(settings, name), name).admission().requireHeap();
      options();
      data().detach(cluster.node());
      data().setForced(true);
    }
    return cluster.config(settings);
  }

  private static void requireProtection(NodeConfig node) {
    Optional<String> open = node.security().exposure().describe(false);
    if (open.isPresent()) {
      throw new CommandFailedException(
          "This member does not start, because it "
              + open.get()
              + ". "
              + Exposure.remedy(true)
              + " To let everybody in, set ETCD_ALLOW_INSECURE=true, as in \"docker run --env ETCD_ALLOW_INSECURE=true\", or change the flag --allow-insecure if you have given it.");
    }
  }

  private void addBackups(Map<String, String> settings) {
    flags
        .text("backup-dir")
        .ifPresent(path -> settings.put("synod.backup.directory", quoteString(path)));
    flags
        .duration("backup-interval")
        .ifPresent(time -> settings.put("synod.backup.interval", time.toMillis() + " ms"));
    flags
        .number("backup-keep")
        .ifPresent(count -> settings.put("synod.backup.keep", count.toString()));
  }

  private void addLimits(Map<String, String> settings) {
    long quota = flags.number("quota-backend-bytes").orElse(0L);
    if (quota > 0) {
      settings.put("synod.storage.quota", Long.toString(Math.max(MIN_QUOTA_BYTES, quota)));
    }
    flags
        .limit("max-txn-ops")
        .map(count -> Math.min(count, Integer.MAX_VALUE))
        .ifPresent(count -> settings.put("synod.limits.max-txn-ops", count.toString()));
    flags
        .limit("max-request-bytes")
        .map(bytes -> Math.min(bytes, RequestLimits.HIGHEST.maxBytes()))
        .ifPresent(bytes -> settings.put("synod.limits.max-request-bytes", bytes.toString()));
    long tokenTtl = flags.limit("auth-token-ttl").orElse(0L);
    if (tokenTtl > 0) {
      settings.put("synod.security.user-token-ttl", Math.min(tokenTtl, MAX_TOKEN_SECONDS) + " s");
    }
    flags
        .number("heartbeat-interval", 1, MAX_ELECTION_MILLIS)
        .ifPresent(millis -> settings.put("synod.timing.heartbeat-interval", millis + " ms"));
    Optional<Long> election = flags.number("election-timeout", 1, MAX_ELECTION_MILLIS);
    // As in etcd, 5 s plus two election timeouts. Patroni tries another member only if its own
    // timeout comes first, so an earlier error would keep it at a member that is cut off.
    long requestMillis =
        Math.min(5_000 + 2 * election.orElse(ETCD_ELECTION_MILLIS), MAX_REQUEST_MILLIS);
    settings.put(REQUEST_TIMEOUT, System.getProperty(REQUEST_TIMEOUT, requestMillis + " ms"));
    if (election.isPresent()) {
      settings.put("synod.timing.election-timeout-min", election.get() + " ms");
      settings.put("synod.timing.election-timeout-max", 2 * election.get() + " ms");
    }
  }

  private void addBrowserRules(Map<String, String> settings) {
    Set<String> hosts = new LinkedHashSet<>(flags.list("host-whitelist"));
    advertisedClientUrls().forEach(url -> hosts.add(url.getHost()));
    settings.put("synod.security.host-names", quoteString(String.join(",", hosts)));
    Set<String> origins = new LinkedHashSet<>(flags.list("cors"));
    settings.put("synod.security.cors-origins", quoteString(String.join(",", origins)));
  }

  private List<URI> advertisedClientUrls() {
    return urls("advertise-client-urls", clientUrls.get(0).toString());
  }

  /** Returns the options of the node's etcd server. */
  EtcdOptions options() {
    return new EtcdOptions(
        List.copyOf(listeners.keySet()),
        advertisedClientUrls().stream().map(URI::toString).toList(),
        flags.isOn("client-cert-auth"),
        new Http2Options(
            flags.limit("max-concurrent-streams").orElse(Http2Options.DEFAULT.maxStreams()),
            flags.duration("grpc-keepalive-interval").orElse(Http2Options.DEFAULT.pingInterval()),
            flags.duration("grpc-keepalive-timeout").orElse(Http2Options.DEFAULT.pingTimeout())),
        flags
            .duration("watch-progress-notify-interval")
            .filter(interval -> !interval.isZero())
            .map(interval -> Collections.max(List.of(interval, MIN_PROGRESS_INTERVAL)))
            .orElse(EtcdOptions.PROGRESS_INTERVAL));
  }
}
