package synod.cli.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.io.Wildcards;
import synod.cli.remote.StoreCommand;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Query.RangeAnswer;
import synod.model.internal.Selection.Content;

/** {@code list}: prints one line per key, with the key and value separated by a tab. */
@Command(
    name = "list",
    aliases = "ls",
    description = {
      "List keys and their values, by prefix or by range.",
      "Bytes that aren't printable text are escaped as \\n, \\t, \\\\ or \\xNN."
    },
    exitCodeList = {"0:printed, even if no key matched", "1:could not be read", "2:wrong usage"})
public final class ListCommand extends StoreCommand {
  private static final int DEFAULT_LIMIT = 100;
  private static final String JSON_START = "{\"entries\":[";

  @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", defaultValue = "")
  private String prefix;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of keys (" + DEFAULT_LIMIT + ").")
  private @Nullable Long limit;

  @Option(names = "--all", description = "List all keys, without a limit.")
  private boolean all;

  @Option(
      names = "--after",
      paramLabel = "KEY",
      defaultValue = "",
      description = "Start after this key, escaped as in the output, to get the next page.")
  private String after;

  @Option(
      names = "--from",
      paramLabel = "KEY",
      description = "Start at this key, instead of using PREFIX.")
  private String from = "";

  @Option(
      names = "--to",
      paramLabel = "KEY",
      description = "Stop before this key, instead of using PREFIX.")
  private String to = "";

  @Option(names = "--keys-only", description = "Omit the values.")
  private boolean keysOnly;

  @Option(names = "--count", description = "Print only the number of keys.")
  private boolean count;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "List the keys as of this store revision.")
  private @Nullable Long revision;

  @Mixin private ReadOption read;

  private long listed;

  @Override
  public int run() {
    Query.Range query = query();
    RangeAnswer last =
        new Pages(client(), timeout())
            .read(query, read.with(timeout()), count ? page -> {} : this::printPage);
    if (count ? last.count() == 0 : listed == 0) {
      Wildcards.advice(prefix, "list").ifPresent(this::say);
    }
    if (count) {
      return print(JsonOutput.object().put("count", last.count()), Long.toString(last.count()));
    }
    if (wantsJson()) {
      streams()
          .line(
              "%s],\"more\":%b,\"revision\":%d}"
                  .formatted(listed == 0 ? JSON_START : "", last.isTruncated(), last.readAt()));
    } else if (last.isTruncated()) {
      say("more keys follow: --after " + Text.printableWord(last.entries().getLast().key()));
    }
    return ExitCode.OK;
  }

  /** With {@code --json}, the pages are parts of one object, which need not fit into the heap. */
  private void printPage(RangeAnswer page) {
    StringBuilder text = new StringBuilder();
    for (KeyValue entry : page.entries()) {
      if (wantsJson()) {
        ObjectNode shown = JsonOutput.of(entry);
        text.append(listed == 0 ? JSON_START : ",");
        text.append(keysOnly ? shown.remove(List.of("value", "value64")) : shown);
      } else {
        text.append(Text.printable(entry.key()));
        text.append(keysOnly ? "" : "\t" + Text.printable(entry.value()));
        text.append(System.lineSeparator());
      }
      listed++;
    }
    streams().text(text.toString());
  }

  private Query.Range query() {
    if (limit != null && (all || limit < 1)) {
      throw new UsageException(
          all ? "give --limit or --all, and not both" : "--limit: at least 1, not " + limit);
    }
    if (revision != null && revision < 0) {
      throw new UsageException("--revision: at least 0, not " + revision);
    }
    Content content = count ? Content.COUNT : keysOnly ? Content.KEYS : Content.ALL;
    long at = revision == null ? Query.Range.LATEST : revision;
    int most = all ? 0 : limit == null ? DEFAULT_LIMIT : Math.clamp(limit, 1, Integer.MAX_VALUE);
    return Query.Range.page(range(), Text.unescaped("--after", after), most, content, at);
  }

  private KeyRange range() {
    if (from.isEmpty() && to.isEmpty()) {
      return KeyRange.withPrefix(Text.utf8(prefix));
    }
    if (!prefix.isEmpty()) {
      throw new UsageException("give a PREFIX, or --from and --to, and not both");
    }
    return new KeyRange(
        from.isEmpty() ? KeyRange.ALL.key() : Text.utf8(from),
        to.isEmpty() ? KeyRange.ALL.end() : Text.utf8(to));
  }
}
