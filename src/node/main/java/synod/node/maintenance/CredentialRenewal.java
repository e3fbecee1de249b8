package synod.node.maintenance;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import synod.concurrent.Causes;
import synod.io.OwnCertificate;
import synod.log.Log;
import synod.node.config.NodeConfig;
import synod.node.message.NodeCondition;

/**
 * Reloads certificates, CAs, revocation lists and tokens while the node runs. If a file is invalid,
 * its previous contents stay in use and each distinct error is logged once. A warning is logged
 * once a day for a certificate that expires soon.
 */
public final class CredentialRenewal {
  /** A certificate that expires within this time is due for renewal. */
  public static final Duration SOON = NodeCondition.CERTIFICATE_WARNING;

  private static final Log LOG = Log.of(CredentialRenewal.class);
  private static final Duration EVERY = Duration.ofSeconds(10);
  private static final Duration REMIND_EVERY = Duration.ofDays(1);

  /** Reloads a set of files and returns whether they have changed. */
  private interface Files {
    boolean renew() throws IOException;
  }

  private final NodeConfig.Security security;

  /** The error from the last attempt to load each file. */
  private final Map<Object, String> problems = new HashMap<>();

  private Instant remindedAt = Instant.MIN;

  public CredentialRenewal(NodeConfig.Security security) {
    this.security = security;
  }

  /** Checks the files periodically until the actor system terminates. */
  public static void begin(ActorSystem<?> system, NodeConfig.Security security) {
    if (security.firstToExpire().isEmpty() && security.tokens().isEmpty()) {
      return;
    }
    CredentialRenewal renewal = new CredentialRenewal(security);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO,
            EVERY,
            () -> renewal.look(Instant.now()),
            system.dispatchers().lookup(DispatcherSelector.blocking()));
  }

  /** Whether a certificate is due for renewal. */
  public static boolean isDue(Instant expiry, Instant now) {
    return now.plus(SOON).isAfter(expiry);
  }

  public synchronized void look(Instant now) {
    security.tls().ifPresent(tls -> renew(tls, tls::renew));
    security.clientTls().ifPresent(tls -> tls.files().forEach(file -> renew(file, file::renew)));
    security.tokens().ifPresent(tokens -> renew(tokens, tokens::renew));
    security
        .firstToExpire()
        .filter(own -> isDue(own.expires(), now))
        .ifPresent(own -> remind(own, now));
  }

  private void renew(Object file, Files files) {
    try {
      if (files.renew()) {
        LOG.info("{} was renewed and is in use from now on", file);
      }
      problems.remove(file);
    } catch (IOException e) {
      if (!Causes.message(e).equals(problems.put(file, Causes.message(e)))) {
        LOG.warn("the previous version of a file stays in use: {}", Causes.message(e));
      }
    }
  }

  private void remind(OwnCertificate own, Instant now) {
    if (now.isAfter(remindedAt.plus(REMIND_EVERY))) {
      remindedAt = now;
      LOG.warn(
          "the certificate in {} {} at {}, and new connections fail from then on: renew it (docs/security.md shows how); a restart isn't"
              + " needed",
          own,
          now.isAfter(own.expires()) ? "expired" : "expires",
          own.expires());
    }
  }
}
