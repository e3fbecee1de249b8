package synod.client.config;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import synod.io.OwnCertificate;
import synod.io.PemFiles;

/** Creates TLS contexts from PEM files, which the JDK cannot do by itself. */
final class PemContexts {
  private PemContexts() {}

  static SSLContext trusting(Path ca) {
    try {
      return build(SslContextBuilder.forClient(), ca);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  static SSLContext presenting(Path ca, Path certificate, Path key) {
    try {
      // Like etcdctl, accept keys that others may read, such as the files of a Kubernetes Secret.
      OwnCertificate own = PemFiles.withKey(certificate, PemFiles.chain(certificate), key, true);
      return build(SslContextBuilder.forClient().keyManager(own.key(), own.chain()), ca);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static SSLContext build(SslContextBuilder builder, Path ca) throws IOException {
    builder.sslProvider(SslProvider.JDK).trustManager(PemFiles.cas(ca));
    return ((JdkSslContext) builder.build()).context();
  }
}
