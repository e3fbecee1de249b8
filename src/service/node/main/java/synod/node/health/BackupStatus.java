package synod.node.health;

import java.time.Instant;
import java.util.Optional;

/**
 * What the scheduled backups publish.
 *
 * @param last the time of the last successful backup, which may be from before a restart
 * @param problem why the latest attempt has failed; empty if it succeeded or there has been none
 */
public record BackupStatus(Optional<Instant> last, Optional<String> problem) {
  /** The status before the directory of the backups has been read. */
  public static final BackupStatus NONE = new BackupStatus(Optional.empty(), Optional.empty());

  public static BackupStatus succeeded(Instant time) {
    return new BackupStatus(Optional.of(time), Optional.empty());
  }

  public BackupStatus failed(String reason) {
    return new BackupStatus(last, Optional.of(reason));
  }
}
