package synod.cli.remote;

import java.time.Duration;
import synod.client.SynodClient;

/** A command's access to the cluster. */
public interface ClusterAccess {
  /** Reads and writes keys. */
  Store store();

  /** Talks to individual nodes, for status and administration. */
  HttpNodes nodes();

  /** Whether the user means all members, and hasn't picked nodes by name or address. */
  boolean isWholeCluster();

  /**
   * A client for what lasts, such as locks. The caller closes it.
   *
   * @param timeout of a request
   */
  SynodClient connect(Duration timeout);
}
