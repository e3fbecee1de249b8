package synod.cli.etcd;

import java.util.HashMap;
import java.util.Map;
import synod.cli.io.CommandFailedException;

/**
 * Translates etcd's auto-compaction flags into Synod settings. As in etcd, the history is compacted
 * automatically only if these flags enable it.
 */
public final class RetentionFlags {
  private static final String RETENTION = "auto-compaction-retention";

  private RetentionFlags() {}

  /**
   * Returns the settings under {@code synod.history}.
   *
   * @throws CommandFailedException if a flag is invalid
   */
  public static Map<String, String> settings(EtcdFlags flags) {
    Map<String, String> settings = new HashMap<>();
    for (String name : new String[] {"max-revisions", "max-bytes", "compact-when-full"}) {
      settings.put("synod.history." + name, "off");
    }
    boolean isPeriodic =
        flags.choice("auto-compaction-mode", "periodic", "revision").equals("periodic");
    String text = flags.text(RETENTION).orElse("0");
    // A plain number means hours in periodic mode, and revisions otherwise. In revision mode, etcd
    // converts a duration to nanoseconds and uses that number as the revision count.
    String withUnit = text.matches("[+-]?\\d+") ? text + (isPeriodic ? "h" : "ns") : text;
    long amount = EtcdFlags.duration(RETENTION, withUnit).toNanos();
    if (amount < 0) {
      throw EtcdFlags.invalid(RETENTION, text, "must not be negative; 0 keeps all history");
    } else if (amount > 0 && isPeriodic) {
      settings.put("synod.history.retention-time", amount + " ns");
    } else if (amount > 0) {
      settings.put("synod.history.retention-revisions", Long.toString(amount));
    }
    return settings;
  }
}
