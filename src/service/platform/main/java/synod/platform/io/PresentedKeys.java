package synod.platform.io;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** Presents the current certificate in each new handshake. The alias is the key's algorithm. */
final class PresentedKeys extends X509ExtendedKeyManager {
  private final Supplier<OwnCertificate> latest;

  PresentedKeys(Supplier<OwnCertificate> latest) {
    this.latest = latest;
  }

  private @Nullable String alias(String... types) {
    String algorithm = latest.get().key().getAlgorithm();
    return List.of(types).contains(algorithm) ? algorithm : null;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String type, Principal[] issuers, SSLEngine engine) {
    return alias(type);
  }

  @Override
  public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return alias(type);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] types, Principal[] issuers, SSLEngine engine) {
    return alias(types);
  }

  @Override
  public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return alias(types);
  }

  @Override
  public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
    return alias(type) == null ? null : new String[] {type};
  }

  @Override
  public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
    return getServerAliases(type, issuers);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return latest.get().chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return latest.get().key();
  }
}
