package synod.node.state;

import java.util.Optional;
import synod.storage.file.DiskUse;

/**
 * What {@code DiskMonitorActor} publishes about the data directory. It measures once a second.
 *
 * @param isLow whether the disk is so full that the acceptor asks for no new values
 * @param whyNoRepair why the data cannot be moved aside for a repair; empty if it can
 */
public record DiskStatus(DiskUse use, boolean isLow, Optional<String> whyNoRepair) {
  /** The status until the node's storage has been opened. */
  public static final DiskStatus UNKNOWN = new DiskStatus(DiskUse.UNKNOWN, false, Optional.empty());
}
