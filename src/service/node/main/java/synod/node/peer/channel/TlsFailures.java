package synod.node.peer.channel;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateException;
import synod.platform.concurrent.Causes;

/** Describes failed handshakes for the log. The other side may have chosen parts of the text. */
public final class TlsFailures {
  private static final int MAX_LENGTH = 1000;

  private TlsFailures() {}

  /** Returns the reason as one line of printable ASCII, whose length is limited. */
  public static String reason(Throwable failure) {
    if (failure instanceof NotSslRecordException) {
      // Netty quotes all bytes that are not TLS, which may include a misdirected client's token.
      return "the other side does not use TLS";
    }
    // BoringSSL's own message does not say what is wrong with a certificate.
    String reason =
        Causes.printable(failure.getCause() instanceof CertificateException why ? why : failure);
    return reason.substring(0, Math.min(reason.length(), MAX_LENGTH));
  }
}
