package synod.benchmarks.cluster;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import synod.cli.http.Http;
import synod.cli.io.CommandFailedException;
import synod.node.security.Tls;
import synod.node.security.TlsSettings.Identity;
import synod.platform.concurrent.Causes;
import synod.torture.machine.Shell;

/**
 * How the connections of a cluster are secured: not at all, or with mutual TLS for clients and
 * peers. All servers listen on 127.0.0.1 and share one certificate, and all clients share another,
 * except for the {@link #distinctClients}. Thread-safe.
 */
public final class Security {
  /** Plaintext for all connections. */
  public static final Security NONE = new Security(null, null, null);

  private final Path directory;
  private final SSLContext jdk;
  private final SslContext grpc;
  private final Http http;

  private Security(Path directory, SSLContext jdk, SslContext grpc) {
    this.directory = directory;
    this.jdk = jdk;
    this.grpc = grpc;
    http = new Http(Duration.ofSeconds(3), Optional.empty(), context());
  }

  /**
   * Creates a CA and the certificates in a directory.
   *
   * @throws CommandFailedException with the reason for a failure
   */
  public static Security mutualTls(Path directory) {
    Shell.run(
        Shell.script("certs"), "--dir", directory.toString(), "--user", "client", "node=127.0.0.1");
    Path ca = directory.resolve("ca.crt");
    Identity client =
        new Identity(directory.resolve("client.crt"), directory.resolve("client.key"));
    try {
      return new Security(
          directory, Tls.trusting(ca, Optional.of(client)), grpcContext(ca, client));
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private static SslContext grpcContext(Path ca, Identity client) throws IOException {
    SslContext grpc =
        GrpcSslContexts.forClient()
            // PKCS 12 would spend 100 ms on encrypting the key in memory, for each agent.
            .keyStoreType("JKS")
            .trustManager(ca.toFile())
            .keyManager(client.certificate().toFile(), client.key().toFile())
            .build();
    // The connections stand for separate processes, which cannot resume each other's sessions.
    if (grpc.sessionContext() instanceof OpenSslSessionContext sessions) {
      sessions.setSessionCacheEnabled(false);
    }
    return grpc;
  }

  private static CommandFailedException unusable(IOException e) {
    return new CommandFailedException("the certificates cannot be used: " + Causes.message(e), e);
  }

  /**
   * Returns TLS contexts that each have a certificate of their own; none without TLS. A server
   * checks the signature of a shared certificate only once, which would flatter it. The
   * certificates have the same key, which makes no difference to a server.
   *
   * @throws CommandFailedException with the reason for a failure
   */
  public List<SslContext> distinctClients(int count) {
    if (directory == null) {
      return List.of();
    }
    try {
      List<SslContext> contexts = new ArrayList<>();
      for (Path certificate : issue(count)) {
        Identity client = new Identity(certificate, directory.resolve("client.key"));
        contexts.add(grpcContext(directory.resolve("ca.crt"), client));
      }
      return contexts;
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Signs all certificates in one process, because {@code scripts/certs} would take many minutes.
   */
  private List<Path> issue(int count) throws IOException {
    Path work = Files.createTempDirectory(directory, "clients");
    Path issued = Files.createDirectory(work.resolve("issued"));
    Files.createFile(work.resolve("index"));
    Files.writeString(
        work.resolve("ca.conf"),
        """
        [ca]
        default_ca = own
        [own]
        certificate = ../ca.crt
        private_key = ../ca.key
        database = index
        new_certs_dir = issued
        rand_serial = yes
        unique_subject = no
        default_md = sha256
        default_days = 1
        policy = names
        x509_extensions = client
        [names]
        commonName = supplied
        [client]
        extendedKeyUsage = clientAuth
        """);
    String commands =
        "cd \"$0\" && openssl req -new -key ../client.key -subj /CN=client -out r"
            + " && openssl ca -config ca.conf -batch -notext -out /dev/null -infiles \"$@\"";
    List<String> command = new ArrayList<>(List.of("sh", "-c", commands, work.toString()));
    command.addAll(Collections.nCopies(count, "r"));
    Shell.run(command);
    try (Stream<Path> certificates = Files.list(issued)) {
      return certificates.toList();
    }
  }

  /** The beginning of the servers' URLs. */
  String scheme() {
    return directory == null ? "http://" : "https://";
  }

  /** The HTTP client for requests that are not part of the measured workload. */
  public Http http() {
    return http;
  }

  /** The TLS context for Synod's Java client; empty without TLS. */
  public Optional<SSLContext> context() {
    return Optional.ofNullable(jdk);
  }

  NettyChannelBuilder secure(NettyChannelBuilder channel) {
    return grpc == null ? channel.usePlaintext() : channel.sslContext(grpc);
  }

  /** The settings of Synod's nodes, in the format of {@code application.conf}. */
  String synodSettings() {
    return directory == null
        ? ""
        : """
        synod.security {
          tls { certificate = "%1$s/node.crt", key = "%1$s/node.key", ca = "%1$s/ca.crt" }
          client-tls.require-certificate = on
          tools { certificate = "%1$s/client.crt", key = "%1$s/client.key" }
        }
        """
            .formatted(directory);
  }

  /** The flags of etcd's members. */
  List<String> etcdFlags() {
    return directory == null
        ? List.of()
        : Stream.of("--", "--peer-")
            .flatMap(
                side ->
                    Stream.of(
                        side + "cert-file=" + directory.resolve("node.crt"),
                        side + "key-file=" + directory.resolve("node.key"),
                        side + "trusted-ca-file=" + directory.resolve("ca.crt"),
                        side + "client-cert-auth"))
            .toList();
  }
}
