package synod.cli.remote;

import java.time.Duration;
import synod.client.SynodClient;

/** A command's access to the cluster. */
public interface ClusterAccess {
  /** Reads and writes keys. */
  Store store();

  /** Talks to individual nodes, for status and administration. */
  HttpNodes nodes();

  /** Whether the command targets all members, because no nodes were selected by name or address. */
  boolean isWholeCluster();

  /**
   * Creates a client for long-running work such as locks. The caller must close it.
   *
   * @param timeout the request timeout
   */
  SynodClient connect(Duration timeout);
}
