package synod.cli.remote;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.cli.http.Http;
import synod.cli.io.PasswordPrompt;
import synod.cli.io.UsageException;
import synod.client.config.ClientSettings;
import synod.client.internal.Login;
import synod.platform.concurrent.Causes;
import synod.platform.io.SecretFile;
import synod.platform.io.SslContexts;

/**
 * The options with which a command proves its identity, and verifies that of the nodes. The methods
 * throw a {@link UsageException} if an option is invalid. Not thread-safe.
 */
final class Credentials {
  @Option(
      names = "--token-file",
      order = 53,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_TOKEN_FILE}",
      description =
          "File that contains only the access token for the nodes' HTTP API (or set"
              + " SYNOD_TOKEN_FILE).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--user",
      order = 54,
      paramLabel = "NAME",
      defaultValue = "${env:SYNOD_USER}",
      description =
          "Log in as this user instead of using a token (or set SYNOD_USER). Prompts for the"
              + " password.")
  private @Nullable String user;

  @Option(
      names = "--password-file",
      order = 55,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_PASSWORD_FILE}",
      description =
          "Read the user's password from this file instead of prompting (or set SYNOD_PASSWORD_FILE).")
  private @Nullable Path passwordFile;

  @Option(
      names = "--ca",
      order = 56,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_CA}",
      description = "Use TLS, and verify the nodes with this CA certificate (or set SYNOD_CA).")
  private @Nullable Path ca;

  @Option(
      names = "--cert",
      order = 57,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_CERT}",
      description = "Present this client certificate; needs --key and --ca (or set SYNOD_CERT).")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      order = 58,
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_KEY}",
      description = "The private key of the client certificate (or set SYNOD_KEY).")
  private @Nullable Path key;

  /** The user's password. It is read lazily, because reading it may require a prompt. */
  private @Nullable String password;

  private Optional<SSLContext> trust = Optional.empty();

  boolean usesTls() {
    return ca != null;
  }

  boolean hasCertificate() {
    return certificate != null;
  }

  void addTo(ClientSettings.Builder settings) {
    trust().ifPresent(settings::tls);
    if (user == null) {
      token().ifPresent(settings::token);
    } else {
      settings.user(user, password());
    }
  }

  /**
   * Returns the token supplier. Logs in immediately, so that a wrong password is reported before
   * the first request.
   */
  Optional<Http.Token> tokenSupplier(List<HttpAddress> addresses) {
    if (user == null) {
      return token().map(token -> () -> token);
    }
    HttpNodes anonymous = new HttpNodes(addresses, Optional.empty(), trust());
    UserToken ofUser = new UserToken(anonymous, new Login(user, password()));
    ofUser.get();
    return Optional.of(ofUser);
  }

  private String password() {
    if (password == null && passwordFile != null) {
      try {
        password = SecretFile.read(passwordFile).replaceFirst("\\R$", "");
      } catch (IOException e) {
        throw new UsageException("--password-file: " + Causes.message(e));
      }
    } else if (password == null) {
      password =
          PasswordPrompt.ask("Password of " + user + ": ")
              .orElseThrow(
                  () ->
                      new UsageException("--user needs --password-file when there is no terminal"));
    }
    return password;
  }

  /** Reads the token file; empty if none was given. */
  private Optional<String> token() {
    if (tokenFile == null) {
      return Optional.empty();
    }
    try {
      String token = SecretFile.read(tokenFile).strip();
      if (!token.matches("[!-~]+")) {
        throw new UsageException(
            "--token-file: " + tokenFile + ": must hold one token and nothing else");
      }
      return Optional.of(token);
    } catch (IOException e) {
      throw new UsageException("--token-file: " + Causes.message(e));
    }
  }

  /** The TLS context of all the command's connections; empty for plain HTTP. */
  Optional<SSLContext> trust() {
    boolean isAnonymous = certificate == null && key == null;
    if (trust.isPresent() || (isAnonymous && ca == null)) {
      return trust;
    }
    try {
      if (ca != null && isAnonymous) {
        trust = Optional.of(SslContexts.forClient(ca));
      } else if (ca != null && certificate != null && key != null) {
        trust = Optional.of(SslContexts.forClient(ca, certificate, key));
      } else {
        throw new UsageException("a client certificate needs all of --cert, --key and --ca");
      }
      return trust;
    } catch (IOException e) {
      throw new UsageException(
          (isAnonymous ? "--ca: " : "--ca, --cert or --key: ") + Causes.message(e));
    }
  }
}
