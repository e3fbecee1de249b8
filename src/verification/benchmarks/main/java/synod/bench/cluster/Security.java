package synod.bench.cluster;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Http;
import synod.concurrent.Causes;
import synod.node.security.Tls;
import synod.node.security.TlsSettings.Identity;
import synod.torture.machine.Shell;

/**
 * How the connections of a cluster are secured: not at all, or with mutual TLS for clients and
 * peers. All servers listen on 127.0.0.1 and share one certificate, and all clients share another.
 * Thread-safe.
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
      SslContext grpc =
          GrpcSslContexts.forClient()
              .trustManager(ca.toFile())
              .keyManager(client.certificate().toFile(), client.key().toFile())
              .build();
      // The connections stand for separate processes, which cannot resume each other's sessions.
      if (grpc.sessionContext() instanceof OpenSslSessionContext sessions) {
        sessions.setSessionCacheEnabled(false);
      }
      return new Security(directory, Tls.trusting(ca, Optional.of(client)), grpc);
    } catch (IOException e) {
      throw new CommandFailedException("the certificates can't be used: " + Causes.message(e), e);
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
