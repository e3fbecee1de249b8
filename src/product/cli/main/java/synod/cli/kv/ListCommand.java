package synod.cli.kv;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.CancellableWaits;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.io.Wildcards;
import synod.cli.remote.StoreCommand;
import synod.client.access.InternalClient;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.KvLimits;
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
  @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", defaultValue = "")
  private String prefix;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "Maximum number of keys, 1 to 1000 (${DEFAULT-VALUE}).")
  private int limit;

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

  @Override
  public int run() {
    Query.Range query = query();
    RangeAnswer page =
        CancellableWaits.result(InternalClient.readPage(client(), query, read.with(timeout())));
    if (count ? page.count() == 0 : page.entries().isEmpty()) {
      Wildcards.advice(prefix, "list").ifPresent(this::say);
    }
    if (count) {
      return print(JsonOutput.object().put("count", page.count()), Long.toString(page.count()));
    }
    if (wantsJson()) {
      streams().line(json(page).toString());
      return ExitCode.OK;
    }
    for (KeyValue entry : page.entries()) {
      String key = Text.printable(entry.key());
      streams().line(keysOnly ? key : key + "\t" + Text.printable(entry.value()));
    }
    if (page.isTruncated()) {
      KeyValue last = page.entries().get(page.entries().size() - 1);
      say("more keys follow: --after " + Text.printableWord(last.key()));
    }
    return ExitCode.OK;
  }

  private Query.Range query() {
    if (limit < 1 || limit > KvLimits.MAX_LIST_LIMIT) {
      throw new UsageException("--limit: from 1 to " + KvLimits.MAX_LIST_LIMIT + ", not " + limit);
    }
    if (revision != null && revision < 0) {
      throw new UsageException("--revision: at least 0, not " + revision);
    }
    Content content = count ? Content.COUNT : keysOnly ? Content.KEYS : Content.ALL;
    long at = revision == null ? Query.Range.LATEST : revision;
    return Query.Range.page(range(), Text.unescaped("--after", after), limit, content, at);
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

  private ObjectNode json(RangeAnswer page) {
    ObjectNode json = JsonOutput.object();
    ArrayNode entries = json.putArray("entries");
    for (KeyValue entry : page.entries()) {
      ObjectNode shown = JsonOutput.of(entry);
      entries.add(keysOnly ? shown.without(List.of("value", "value64")) : shown);
    }
    return json.put("more", page.isTruncated()).put("revision", page.readAt());
  }
}
