package synod.cli.node;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.cli.io.CommandFailedException;

/**
 * Translates etcd's auto-compaction flags into Synod settings. As in etcd, the history is compacted
 * automatically only if these flags enable it.
 */
final class EtcdRetention {
  /** One part of a Go duration such as 1h30m or 0.5h. */
  private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|ms|s|m|h)");

  private static final Map<String, Double> NANOS =
      Map.of("ns", 1.0, "us", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3_600e9);

  private EtcdRetention() {}

  /**
   * @throws CommandFailedException if a flag is invalid
   */
  static Map<String, String> settings(EtcdFlags flags) {
    Map<String, String> settings = new HashMap<>();
    for (String name : new String[] {"max-revisions", "max-bytes", "compact-when-full"}) {
      settings.put("synod.history." + name, "off");
    }
    String mode = flags.text("auto-compaction-mode").orElse("periodic");
    if (!mode.equals("periodic") && !mode.equals("revision")) {
      throw new CommandFailedException(
          "--auto-compaction-mode: " + mode + " must be periodic or revision");
    }
    boolean isPeriodic = mode.equals("periodic");
    String text = flags.text("auto-compaction-retention").orElse("0");
    // A plain number means hours in periodic mode, and revisions otherwise. In revision mode, etcd
    // treats a duration as a revision count equal to its length in nanoseconds.
    long amount = nanos(text.matches("\\d+") ? text + (isPeriodic ? "h" : "ns") : text);
    if (amount > 0 && isPeriodic) {
      settings.put("synod.history.retention-time", amount + " ns");
    } else if (amount > 0) {
      settings.put("synod.history.retention-revisions", Long.toString(amount));
    }
    return settings;
  }

  private static long nanos(String text) {
    Matcher part = PART.matcher(text);
    double nanos = 0;
    for (int at = 0; at < text.length(); at = part.end()) {
      if (!part.region(at, text.length()).lookingAt()) {
        throw new CommandFailedException(
            "--auto-compaction-retention: " + text + " must be a number, or like 30m or 1h30m");
      }
      nanos += Double.parseDouble(part.group(1)) * NANOS.get(part.group(2));
    }
    return (long) nanos;
  }
}
