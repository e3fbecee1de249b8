package synod.client.config;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** Creates TLS contexts from PEM files, which the JDK cannot do by itself. */
final class PemContexts {
  private PemContexts() {}

  static SSLContext trusting(Path ca) {
    return build(SslContextBuilder.forClient(), ca);
  }

  static SSLContext presenting(Path ca, Path certificate, Path key) {
    SslContextBuilder builder = SslContextBuilder.forClient();
    try {
      builder.keyManager(certificate.toFile(), key.toFile());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage()
              + "; PEM files are expected, and \"openssl pkcs8 -topk8 -nodes\" converts a key to the supported format",
          e);
    }
    return build(builder, ca);
  }

  private static SSLContext build(SslContextBuilder builder, Path ca) {
    try {
      return ((JdkSslContext)
              builder.sslProvider(SslProvider.JDK).trustManager(ca.toFile()).build())
          .context();
    } catch (SSLException e) {
      throw new IllegalArgumentException("the TLS files can't be used: " + e.getMessage(), e);
    }
  }
}
