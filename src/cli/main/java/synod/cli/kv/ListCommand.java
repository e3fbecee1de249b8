package synod.cli.kv;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.io.Waiting;
import synod.cli.remote.KeyPages;
import synod.cli.remote.StoreCommand;
import synod.client.InternalClient;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Query.PageAnswer;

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
      description = "Start after this key, to get the next page.")
  private String after;

  @Option(
      names = "--from",
      paramLabel = "KEY",
      description = "Start at this key, instead of using PREFIX.")
  private String from;

  @Option(
      names = "--to",
      paramLabel = "KEY",
      description = "Stop before this key, instead of using PREFIX.")
  private String to;

  @Option(names = "--keys-only", description = "Omit the values.")
  private boolean keysOnly;

  @Option(names = "--count", description = "Print only the number of keys.")
  private boolean count;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "List the keys as of this store revision.")
  private Long revision;

  @Mixin private ReadOption read;

  @Override
  public int run() {

    if (count) {
      long number =
          ask("GET", "/v1/kv?count=true&" + range() + read.parameters()).path("count").asLong();
      return print(JsonOutput.object().put("count", number), Long.toString(number));
    }
    boolean isPlain = from == null && to == null && revision == null && !keysOnly;
    PageAnswer page =
        isPlain
            ? readPage()
            : KeyPages.read(access().nodes(), range() + page() + read.parameters(), timeout());
    page.entries().forEach(entry -> access().knownKeys().remember(entry.key()));
    if (wantsJson()) {
      streams().line(json(page).toString());
      return ExitCode.OK;
    }
    for (KeyValue entry : page.entries()) {
      String key = Text.printable(entry.key());
      streams().line(keysOnly ? key : key + "\t" + Text.printable(entry.value()));
    }
    if (page.more()) {
      KeyValue last = page.entries().get(page.entries().size() - 1);
      say("more keys follow: --after " + Text.printable(last.key()));
    }
    return ExitCode.OK;
  }

  /** Reads one page of the prefix through the client, which fails over between nodes. */
  private PageAnswer readPage() {
    Query query = new Query.ListKeys(Text.utf8(prefix), Text.utf8(after), limit);
    return Waiting.result(
        InternalClient.read(client(), query, read.with(timeout()), PageAnswer.class::cast));
  }

  /** The selected key range, as query parameters of {@code GET /v1/kv}. */
  private String range() {
    if (!prefix.isEmpty() && (from != null || to != null)) {
      throw new UsageException("give a PREFIX, or --from and --to, and not both");
    }
    String range =
        from == null && to == null
            ? "prefix=" + encoded(prefix)
            : "from=" + encoded(from) + "&to=" + encoded(to);
    return revision == null ? range : range + "&revision=" + revision;
  }

  private String page() {
    return "&after=" + encoded(after) + "&limit=" + limit + "&keys-only=" + keysOnly;
  }

  private static String encoded(String text) {
    return text == null ? "" : Text.percentEncoded(text);
  }

  private ObjectNode json(PageAnswer page) {
    ObjectNode json = JsonOutput.object();
    ArrayNode entries = json.putArray("entries");
    for (KeyValue entry : page.entries()) {
      ObjectNode shown = JsonOutput.of(entry);
      entries.add(keysOnly ? shown.without(List.of("value", "value64")) : shown);
    }
    return json.put("more", page.more()).put("revision", page.revision());
  }
}
