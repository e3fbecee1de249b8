package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.Certificates;
import synod.testsupport.Repository;

/** The JDK caches every certificate that it parses, even if the handshake then refuses it. */
class CertificateCacheIT {
  /** About ten times as long as a node's flags let the JVM keep the certificate. */
  private static final int MAX_TENTHS_OF_A_SECOND = 60;

  @Test
  void anUnusedCertificateIsDroppedLongBeforeTheHeapIsFull(@TempDir Path directory)
      throws Exception {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Repository.path("scripts/node.jvmopts"),
                "-Xmx128m",
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                Certificates.make(directory, "a=127.0.0.1").certificate("a").toString())
            .start();

    assertThat(new String(jvm.getInputStream().readAllBytes(), UTF_8)).isEqualTo("dropped");
  }

  public static void main(String[] arguments) throws Exception {
    WeakReference<Certificate> parsed;
    try (InputStream file = Files.newInputStream(Path.of(arguments[0]))) {
      parsed =
          new WeakReference<>(CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    for (int i = 0; i < MAX_TENTHS_OF_A_SECOND && !parsed.refersTo(null); i++) {
      Thread.sleep(100);
      System.gc();
    }
    System.out.print(parsed.refersTo(null) ? "dropped" : "kept");
  }
}
