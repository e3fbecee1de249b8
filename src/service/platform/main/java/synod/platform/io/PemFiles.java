package synod.platform.io;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates, private keys and revocation lists, for nodes and clients alike. An empty or
 * truncated file is invalid, so that a file is not used while it is being rewritten. Every {@link
 * IOException} names the file and says what is wrong with it.
 *
 * <p>Java has no API for the traditional RSA and EC keys that kubeadm and cfssl write. A library
 * would become a dependency of every client.
 */
public final class PemFiles {
  private static final Pattern KEY =
      Pattern.compile("(?s)-----BEGIN ([A-Z ]*PRIVATE KEY)-----(.*?)-----END \\1-----");

  /** The DER encoding of the version and the algorithm of an RSA key in PKCS #8 (RFC 5208). */
  private static final String RSA_HEADER = "020100300d06092a864886f70d0101010500";

  private interface Parser<T> {
    T parse(CertificateFactory factory, InputStream block) throws GeneralSecurityException;
  }

  private PemFiles() {}

  /** Reads a currently valid certificate, and any intermediate CAs that follow it. */
  public static List<X509Certificate> chain(Path file) throws IOException {
    List<X509Certificate> chain = certificates(file);
    requireOneValid(file, chain.subList(0, 1));
    return chain;
  }

  /**
   * Reads the key of a certificate.
   *
   * @param chain the {@link #chain} in the file {@code certificate}
   * @param key an unencrypted RSA, EC or EdDSA key in PKCS #8, PKCS #1 or SEC 1
   * @param keyMayBeOpen whether to accept a key file that every user of the machine can access
   */
  public static OwnCertificate withKey(
      Path certificate, List<X509Certificate> chain, Path key, boolean keyMayBeOpen)
      throws IOException {
    PublicKey shown = chain.get(0).getPublicKey();
    PrivateKey secret = key(key, keyMayBeOpen, shown);
    try {
      if (!isPair(secret, shown)) {
        throw new UnusableFileException(key, "is not the key of the certificate in " + certificate);
      }
    } catch (GeneralSecurityException e) {
      throw new UnusableFileException(key, "cannot be used: " + e.getMessage(), e);
    }
    return new OwnCertificate(certificate, chain, secret);
  }

  /** Reads the certificates of one or more CAs, at least one of which must be valid now. */
  public static List<X509Certificate> cas(Path file) throws IOException {
    List<X509Certificate> cas = certificates(file);
    requireOneValid(file, cas);
    return cas;
  }

  /** Reads one or more revocation lists. As with etcd, signatures and dates are not checked. */
  public static List<X509CRL> revocationLists(Path file) throws IOException {
    return parse(
        file,
        "X509 CRL",
        "revocation list in PEM or DER",
        (factory, block) -> (X509CRL) factory.generateCRL(block));
  }

  private static List<X509Certificate> certificates(Path file) throws IOException {
    return parse(
        file,
        "CERTIFICATE",
        "certificate in PEM",
        (factory, block) -> (X509Certificate) factory.generateCertificate(block));
  }

  private static <T> List<T> parse(Path file, String label, String what, Parser<T> parser)
      throws IOException {
    SecretFile.requireReadable(file);
    String text = Files.readString(file, ISO_8859_1);
    List<T> parsed = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (String block : blocks(text, label)) {
        parsed.add(parser.parse(factory, new ByteArrayInputStream(block.getBytes(ISO_8859_1))));
      }
    } catch (GeneralSecurityException e) {
      throw new UnusableFileException(file, "is not a " + what, e);
    }
    return List.copyOf(parsed);
  }

  /**
   * Returns the PEM blocks with the given label, including a truncated block. If there are none,
   * returns the whole text.
   */
  private static List<String> blocks(String text, String label) {
    Pattern block =
        Pattern.compile("(?s)-----BEGIN (" + label + ")-----.*?(-----END \\1-----|\\z)");
    List<String> blocks = block.matcher(text).results().map(MatchResult::group).toList();
    return blocks.isEmpty() ? List.of(text) : blocks;
  }

  private static void requireOneValid(Path file, List<X509Certificate> certificates)
      throws IOException {
    Instant now = Instant.now();
    String problem = "";
    for (X509Certificate certificate : certificates) {
      if (now.isAfter(certificate.getNotAfter().toInstant())) {
        problem = "has expired (at " + certificate.getNotAfter().toInstant() + ")";
      } else if (now.isBefore(certificate.getNotBefore().toInstant())) {
        problem = "isn't valid yet (before " + certificate.getNotBefore().toInstant() + ")";
      } else {
        return;
      }
    }
    throw new UnusableFileException(file, "the certificate " + problem);
  }

  private static PrivateKey key(Path file, boolean mayBeOpen, PublicKey shown) throws IOException {
    Matcher block = KEY.matcher(SecretFile.read(file, mayBeOpen));
    try {
      if (!block.find()) {
        throw new InvalidKeySpecException("there is no complete PEM block with a private key");
      }
      byte[] der = Base64.getDecoder().decode(block.group(2).replaceAll("\\s", ""));
      return switch (block.group(1)) {
        case "PRIVATE KEY" -> pkcs8(der);
        case "RSA PRIVATE KEY" -> pkcs1(der);
        case "EC PRIVATE KEY" -> sec1(der, (ECPublicKey) shown);
        default -> throw new InvalidKeySpecException(block.group(1));
      };
    } catch (GeneralSecurityException | RuntimeException e) {
      // A malformed key causes various unchecked exceptions.
      throw new UnusableFileException(
          file,
          "is not a supported private key;"
              + " \"openssl pkcs8 -topk8 -nodes\" converts any RSA or EC key",
          e);
    }
  }

  private static PrivateKey pkcs8(byte[] key) throws GeneralSecurityException {
    PKCS8EncodedKeySpec encoded = new PKCS8EncodedKeySpec(key);
    for (String algorithm : List.of("EC", "EdDSA")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
      } catch (InvalidKeySpecException e) {
        // The key belongs to another algorithm.
      }
    }
    return KeyFactory.getInstance("RSA").generatePrivate(encoded);
  }

  /**
   * Decodes the format that kubeadm writes (RFC 8017). The JDK reads it only inside PKCS #8, which
   * is a DER sequence of a header and an octet string with the key.
   */
  private static PrivateKey pkcs1(byte[] der) throws GeneralSecurityException {
    String key = element("04", HexFormat.of().formatHex(der));
    return pkcs8(HexFormat.of().parseHex(element("30", RSA_HEADER + key)));
  }

  /** Encodes a DER element of 256 to 65,535 bytes. The arguments and the result are hexadecimal. */
  private static String element(String tag, String content) {
    return tag + "82" + HexFormat.of().toHexDigits((short) (content.length() / 2)) + content;
  }

  /**
   * Decodes the format that cfssl writes (RFC 5915): a DER sequence that starts with a three-byte
   * version and the private value. The curve is taken from the certificate.
   */
  private static PrivateKey sec1(byte[] der, ECPublicKey shown) throws GeneralSecurityException {
    int version = der[1] < 0 ? 2 + (der[1] & 0x7f) : 2;
    BigInteger secret = new BigInteger(1, der, version + 5, der[version + 4]);
    return KeyFactory.getInstance("EC")
        .generatePrivate(new ECPrivateKeySpec(secret, shown.getParams()));
  }

  private static boolean isPair(PrivateKey secret, PublicKey shown)
      throws GeneralSecurityException {
    if (!secret.getAlgorithm().equals(shown.getAlgorithm())) {
      return false;
    }
    Signature signature =
        Signature.getInstance(
            switch (secret.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> "EdDSA";
            });
    signature.initSign(secret);
    signature.update(shown.getEncoded());
    byte[] signed = signature.sign();
    signature.initVerify(shown);
    signature.update(shown.getEncoded());
    return signature.verify(signed);
  }
}
