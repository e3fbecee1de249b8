package synod.cli.node;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.storage.backup.BackupFile;
import synod.store.Renumbering;
import synod.store.Renumbering.Revisions;

/** The options of a restore that decide how the revisions continue. */
public final class RevisionOptions {
  /** Lua prints 14 digits. No option helps its clients once a backup's revision has more. */
  private static final long LUA_LIMIT = 100_000_000_000_000L;

  private static final String JUMP =
      "The new cluster's revision will jump %s, and all earlier revisions will be compacted.";
  private static final String LUA =
      "Clients in Lua, such as APISIX, cannot print its 16 digits. For them, restore into empty directories with --bump-revision 1000000000 --mark-compacted.";
  private static final String BELOW_CLOCK =
      "Warning: revisions and fencing tokens go back if any cluster has passed revision %s, for example after an earlier restore."
          + " In that case, restore into empty directories without --keep-revisions and --bump-revision.";
  private static final String AHEAD_OF_CLOCK =
      "Warning: the backup's revision, read as microseconds since 1970, is ahead of this machine's clock, so revisions and fencing tokens can repeat or go back in this restore and the next one."
          + " Check the clocks before you start the nodes (docs/operate/recovery.md).";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--keep-revisions",
      description =
          "Continue at the backup's revision, so that watches resume. Use this option only if nothing was written after the backup.")
  private boolean keeps;

  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      description =
          "Continue N above the backup's revision, instead of at a number with 16 digits. N must exceed the number of writes after the backup. Needs --mark-compacted.")
  private @Nullable Long bump;

  @Option(
      names = "--mark-compacted",
      description =
          "Compact all revisions before the bumped one, so that watchers read their keys again.")
  private boolean marksCompacted;

  /**
   * Returns how the revisions of a backup continue.
   *
   * @throws ParameterException if the options contradict each other, or if the bump would pass the
   *     clock, from which the next restore continues
   */
  public Revisions revisions(BackupFile backup) {
    require(marksCompacted == (bump != null), "give --bump-revision and --mark-compacted together");
    if (bump == null) {
      return keeps ? Revisions.KEEP : Revisions.RAISE;
    }
    require(!keeps, "give either --keep-revisions or --bump-revision");
    require(bump > 0, "--bump-revision must be at least 1");
    require(
        bump <= distanceToClock(backup),
        "--bump-revision would move the backup's revision "
            + backup.summary().revision()
            + " past the current time in microseconds, so a later restore could move revisions and fencing tokens back."
            + " Omit --bump-revision and --mark-compacted on every node");
    return Revisions.bumpedBy(bump);
  }

  /** Describes a completed restore, and warns if clients may have seen higher revisions. */
  public String report(BackupFile backup) {
    List<String> lines = new ArrayList<>(List.of("restored " + backup));
    if (bump != null) {
      lines.add(JUMP.formatted("by " + bump));
      lines.add(BELOW_CLOCK.formatted(backup.summary().revision() + bump));
    } else if (keeps) {
      lines.add(BELOW_CLOCK.formatted(backup.summary().revision()));
    } else if (distanceToClock(backup) > 0) {
      lines.add(JUMP.formatted("to the current time in microseconds"));
      if (backup.summary().revision() < LUA_LIMIT) {
        lines.add(LUA);
      }
    } else {
      lines.add(JUMP.formatted("ahead"));
      lines.add(AHEAD_OF_CLOCK);
    }
    return String.join(System.lineSeparator(), lines);
  }

  /** Returns how far the backup's revision is below the clock; negative if it is ahead. */
  private static long distanceToClock(BackupFile backup) {
    return Renumbering.revisionAt(System.currentTimeMillis()) - backup.summary().revision();
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), problem);
    }
  }
}
