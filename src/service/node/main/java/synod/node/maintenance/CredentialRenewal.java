package synod.node.maintenance;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import synod.logging.Log;
import synod.node.config.NodeConfig;
import synod.node.security.Expiry;
import synod.node.state.NodeHealth;
import synod.platform.concurrent.Causes;
import synod.storage.task.MaintenanceTask;
import synod.storage.task.TaskFailures;

/**
 * Reloads certificates, CAs, revocation lists and tokens while the node runs. If a file is invalid,
 * its previous contents stay in use and each distinct error is logged once. The failure is also
 * reported to {@link TaskFailures}. A warning is logged once a day for a certificate or CA that
 * expires soon.
 */
public final class CredentialRenewal {
  private static final Log LOG = Log.of(CredentialRenewal.class);
  private static final Duration EVERY = Duration.ofSeconds(10);
  private static final Duration REMIND_EVERY = Duration.ofDays(1);

  /** Reloads a set of files and returns whether they have changed. */
  private interface Files {
    boolean renew() throws IOException;
  }

  private CredentialRenewal() {}

  /** Starts the periodic checks. */
  public static void begin(FileTasks tasks, NodeConfig.Security security, TaskFailures failures) {
    checks(security, failures, InstantSource.system())
        .forEach(check -> tasks.repeat("credentials", EVERY, check));
  }

  /**
   * Returns the checks, each of which must be used by one thread at a time. They are separate so
   * that a certificate that hangs cannot delay the revocation of a token, for example.
   */
  public static List<Runnable> checks(
      NodeConfig.Security security, TaskFailures failures, InstantSource clock) {
    List<Runnable> checks = new ArrayList<>();
    Rejections rejections = new Rejections(failures);
    security.tls().ifPresent(tls -> checks.add(new Reload(tls, tls::renew, rejections)));
    security
        .clientTls()
        .ifPresent(
            tls ->
                tls.files().forEach(file -> checks.add(new Reload(file, file::renew, rejections))));
    security
        .tokens()
        .ifPresent(tokens -> checks.add(new Reload(tokens, tokens::renew, rejections)));
    if (security.firstToExpire().isPresent()) {
      checks.add(new Reminder(security, clock));
    }
    return checks;
  }

  /** Whether a certificate is due for renewal. */
  public static boolean isDue(Instant expiry, Instant now) {
    return NodeHealth.isDueForRenewal(Duration.between(now, expiry));
  }

  /** Reports all files as one task, so that a valid file cannot hide an invalid one. */
  private static final class Rejections {
    private final TaskFailures failures;
    private final Map<Reload, String> problems = new LinkedHashMap<>();

    Rejections(TaskFailures failures) {
      this.failures = failures;
    }

    synchronized void add(Reload reload, String problem) {
      if (!problem.equals(problems.put(reload, problem))) {
        LOG.warn("the previous version of a file stays in use: {}", problem);
      }
      failures.failedWithoutLogging(
          MaintenanceTask.CREDENTIALS, String.join("; ", problems.values()));
    }

    synchronized void remove(Reload reload) {
      problems.remove(reload);
      if (problems.isEmpty()) {
        failures.succeeded(MaintenanceTask.CREDENTIALS);
      }
    }
  }

  private static final class Reload implements Runnable {
    private final Object name;
    private final Files files;
    private final Rejections rejections;

    Reload(Object name, Files files, Rejections rejections) {
      this.name = name;
      this.files = files;
      this.rejections = rejections;
    }

    @Override
    public void run() {
      try {
        if (files.renew()) {
          LOG.info("{} was renewed and is in use from now on", name);
        }
        rejections.remove(this);
      } catch (IOException e) {
        rejections.add(this, Causes.message(e));
      }
    }
  }

  private static final class Reminder implements Runnable {
    private final NodeConfig.Security security;
    private final InstantSource clock;
    private Instant remindedAt = Instant.MIN;

    Reminder(NodeConfig.Security security, InstantSource clock) {
      this.security = security;
      this.clock = clock;
    }

    @Override
    public void run() {
      Instant now = clock.instant();
      Expiry first = security.firstToExpire().orElseThrow();
      if (isDue(first.time(), now) && now.isAfter(remindedAt.plus(REMIND_EVERY))) {
        remindedAt = now;
        LOG.warn(
            "a certificate in {} {} at {}, and new connections fail from then on: renew it (docs/operate/security.md shows how). Only a certificate of auto-TLS needs a restart, which renews it.",
            first.file(),
            now.isAfter(first.time()) ? "expired" : "expires",
            first.time());
      }
    }
  }
}
