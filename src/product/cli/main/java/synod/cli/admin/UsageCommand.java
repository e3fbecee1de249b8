package synod.cli.admin;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.api.http.kv.UsageHandler.GroupJson;
import synod.api.http.kv.UsageHandler.UsageJson;
import synod.cli.http.HttpAnswer;
import synod.cli.io.Table;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.io.Wildcards;
import synod.cli.remote.StoreCommand;
import synod.model.internal.KvLimits;
import synod.store.mvcc.PrefixUsage.Amount;

/** {@code usage}: shows the keys, bytes and history under a prefix, folder by folder. */
@Command(
    name = "usage",
    description = {
      "Show what fills the store: keys, bytes and history by prefix.",
      "Keys are grouped at the next slash after PREFIX, largest first. Give a line's prefix to look inside it.",
      "Sizes are the uncompressed lengths of keys and values. The history is what a compaction would discard."
    },
    defaultValueProvider = UsageCommand.ScanTimeout.class,
    exitCodeList = {"0:shown", "1:failed", "2:wrong usage"})
public final class UsageCommand extends StoreCommand {
  private static final List<String> HEADINGS =
      List.of("PREFIX OR KEY", "KEYS", "SIZE", "OLD VERSIONS", "HISTORY");

  /** Provides a longer default timeout, because the node reads the history from its disk. */
  static final class ScanTimeout implements IDefaultValueProvider {
    @Override
    public @Nullable String defaultValue(ArgSpec option) {
      return option instanceof OptionSpec known && known.longestName().equals("--timeout")
          ? "2m"
          : null;
    }
  }

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "The prefix to examine (default: all keys).")
  private String prefix = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "20",
      description = "Show the N largest groups, and one line for the rest (${DEFAULT-VALUE}).")
  private int limit;

  @Option(names = "--stale", description = "Read one node's local replica, which may be outdated.")
  private boolean stale;

  @Override
  public int run() {
    if (limit < 1 || limit > KvLimits.MAX_LIST_LIMIT) {
      throw new UsageException("--limit must lie between 1 and " + KvLimits.MAX_LIST_LIMIT);
    }
    String target =
        "/v1/usage?limit="
            + limit
            + "&prefix="
            + Text.percentEncoded(prefix)
            + (stale ? "&consistency=stale" : "");
    HttpAnswer answer = access().nodes().scanAny(target, timeout());
    UsageJson usage = answer.expect(UsageJson.class);
    if (usage.groups().isEmpty()) {
      Wildcards.advice(prefix, "usage").ifPresent(this::say);
    }
    return print(answer.json(), table(usage));
  }

  private String table(UsageJson usage) {
    List<List<String>> lines = new ArrayList<>(List.of(HEADINGS));
    for (GroupJson group : usage.groups()) {
      lines.add(
          line(Text.printable(Text.utf8(prefix)) + Text.printable(group.name64()), group.size()));
    }
    if (usage.otherGroups() > 0) {
      lines.add(line("(" + usage.otherGroups() + " more)", usage.others()));
    }
    lines.add(line("(total at revision " + usage.revision() + ")", usage.total()));
    return Table.renderNumbers(lines, 1);
  }

  private static List<String> line(String name, Amount size) {
    return List.of(
        name,
        Long.toString(size.keys()),
        Text.bytes(size.bytes()),
        Long.toString(size.oldVersions()),
        Text.bytes(size.historyBytes()));
  }
}
