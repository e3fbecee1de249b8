package synod.cli.node;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.storage.backup.BackupFile;
import synod.store.Renumbering.Revisions;

/** The options of a restore that decide how the revisions continue. */
public final class RevisionOptions {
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
   * @throws ParameterException if the options contradict each other
   */
  public Revisions revisions() {
    require(marksCompacted == (bump != null), "give --bump-revision and --mark-compacted together");
    if (bump == null) {
      return keeps ? Revisions.KEEP : Revisions.RAISE;
    }
    require(!keeps, "give either --keep-revisions or --bump-revision");
    require(
        bump > 0 && bump <= Revisions.MAX_BUMP,
        "--bump-revision must be from 1 to " + Revisions.MAX_BUMP);
    return Revisions.bumpedBy(bump);
  }

  /** Describes a completed restore, and the revisions that clients will see. */
  public String report(BackupFile backup) {
    if (keeps) {
      return "restored " + backup;
    }
    String text =
        "restored %s%nThe new cluster's revision will jump %s, and all earlier revisions will be compacted.";
    return bump != null
        ? text.formatted(backup, "by " + bump)
        : (text
                + "%nClients in Lua, such as APISIX, cannot print its 16 digits. For them, restore into empty directories with --bump-revision 1000000000 --mark-compacted.")
            .formatted(backup, "to the current time in microseconds");
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), problem);
    }
  }
}
