package synod.spring.autoconfigure;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import synod.client.Lease;
import synod.client.Pending;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.exception.RefusedException;
import synod.model.Reason;
import synod.spring.diagnostics.StartupException;

/**
 * Fails the startup if the cluster refuses a TTL. The application would otherwise run, but never
 * take a lock or become the leader.
 */
final class TtlCheck {
  /** An embedded replica refuses a TTL at once, but grants a lease only when it has a quorum. */
  private static final Duration EMBEDDED_TIMEOUT = Duration.ofMillis(200);

  private TtlCheck() {}

  /** Asks for a lease with the TTL. An unavailable cluster does not prevent the startup. */
  @SuppressWarnings("FutureReturnValueIgnored") // A lease that cannot be revoked expires.
  static void run(SynodClient client, SynodProperties properties, String property, Duration ttl)
      throws InterruptedException {
    if (InternalClient.isMock(client)) {
      return;
    }
    SynodProperties.Client remote = properties.client();
    Duration timeout = remote == null ? EMBEDDED_TIMEOUT : remote.startupTimeout();
    Pending<Lease> probe = client.grantLease(ttl);
    try {
      probe.get(timeout.toMillis(), TimeUnit.MILLISECONDS).revoke();
    } catch (TimeoutException e) {
      probe.thenAccept(Lease::revoke);
    } catch (InterruptedException e) {
      probe.thenAccept(Lease::revoke);
      throw e;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RefusedException refused && refused.reason() == Reason.INVALID) {
        throw new StartupException(
            property + " cannot be used: " + refused.getMessage() + ".",
            "Correct "
                + property
                + ", as in "
                + property
                + "=10s, or the cluster's election timeouts.",
            refused);
      }
    }
  }
}
