package synod.cli.remote;

import java.util.ArrayList;
import java.util.List;
import synod.cli.io.Waiting;
import synod.client.Lease;
import synod.client.Pending;
import synod.client.SynodClient;

/**
 * Keeps existing leases alive through a client that does not own them. Close this object before
 * closing the client; otherwise the client revokes the leases.
 */
public final class KeptLeases implements AutoCloseable {
  private final SynodClient client;
  private final List<Pending<Lease>> kept = new ArrayList<>();

  public KeptLeases(SynodClient client) {
    this.client = client;
  }

  /** Renews a lease now, and then periodically until {@link #close}. */
  public Lease keep(long id) {
    Pending<Lease> lease = client.keepLease(id);
    kept.add(lease);
    return Waiting.result(lease);
  }

  @Override
  public void close() {
    kept.forEach(lease -> lease.thenAccept(Lease::stopRenewing));
  }
}
