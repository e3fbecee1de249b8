package synod.torture.machine;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.io.CommandFailedException;

/** Tests that certificates are valid on nodes whose clocks are skewed. Requires libfaketime. */
class CertificateAuthorityIT {
  @TempDir Path directory;

  private Clocks clocks() {
    try {
      return new Clocks(directory.resolve("clocks"), List.of("n1"));
    } catch (CommandFailedException e) {
      return abort("no clocks that can be set here: " + e.getMessage());
    }
  }

  @Test
  void certificatesAreValidForEveryClockOfARun() throws Exception {
    Path certificates = directory.resolve("certs");
    new CertificateAuthority(certificates, List.of("n1=127.0.0.1"), Optional.of(clocks()))
        .certify(List.of("n2=127.0.0.1"));

    for (String file : List.of("ca.crt", "n1.crt", "n2.crt")) {
      X509Certificate certificate = read(certificates.resolve(file));
      for (int days : List.of(-1, 0, 1_000)) {
        Date theirs = Date.from(Instant.now().plus(Duration.ofDays(days)));
        assertThatCode(() -> certificate.checkValidity(theirs)).doesNotThrowAnyException();
      }
    }
  }

  private static X509Certificate read(Path file) throws IOException, CertificateException {
    try (InputStream in = Files.newInputStream(file)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }
}
