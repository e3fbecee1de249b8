package synod.node.security;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;

/**
 * Keeps algorithms that the JDK does not know away from its validation of certificates. Before it
 * verifies any signature, the JDK adds each algorithm's name to a table without a limit. The name
 * of an unknown algorithm is its object identifier, for which an unauthenticated client can choose
 * 16 KiB.
 */
final class KnownAlgorithms {
  private static final String PSS = "RSASSA-PSS";

  private KnownAlgorithms() {}

  /**
   * @throws CertificateException if any certificate names an unknown algorithm
   */
  static void require(X509Certificate[] chain) throws CertificateException {
    for (X509Certificate link : chain) {
      require(link.getSigAlgName());
      require(link.getPublicKey().getAlgorithm());
      if (link.getSigAlgName().equals(PSS) && link.getSigAlgParams() != null) {
        require(digestOfPss(link.getSigAlgParams()));
      }
    }
  }

  private static void require(String name) throws CertificateException {
    if (Character.isDigit(name.charAt(0))) {
      throw new CertificateException("a certificate uses an algorithm that this JVM does not know");
    }
  }

  private static String digestOfPss(byte[] encoded) throws CertificateException {
    try {
      AlgorithmParameters parameters = AlgorithmParameters.getInstance(PSS);
      parameters.init(encoded);
      return parameters.getParameterSpec(PSSParameterSpec.class).getDigestAlgorithm();
    } catch (GeneralSecurityException | IOException e) {
      throw new CertificateException("a certificate has invalid parameters for " + PSS, e);
    }
  }
}
