package synod.cli.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.InputFile;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.remote.StoreCommand;
import synod.cli.transfer.format.BadInputException;
import synod.cli.transfer.format.Excerpt;
import synod.cli.transfer.format.Format;
import synod.cli.transfer.format.ReadSettings;
import synod.cli.transfer.format.Row;
import synod.client.exception.SynodException;
import synod.client.exception.UnknownOutcomeException;

/** {@code import}: checks a whole file, and then stores its keys and values. */
@Command(
    name = "import",
    description = {
      "Load keys and values from a CSV, TSV, JSON, JSON Lines or properties file.",
      "The whole file is checked before the first write. The writes are not atomic, and it is safe to repeat the command.",
      "A table needs the header key,value in any letter case, or one of the options for its header or columns. A title above the header and empty rows are skipped. Cells are stored as saved.",
      "JSON is one object, as in {\"a\": \"b\"}, or has objects such as {\"key\": \"a\", \"value\": \"b\"} in lines or in an array. A value that is not a string is stored as its JSON text."
    },
    preprocessor = LayoutOptions.KeyMeansColumn.class,
    exitCodeList = {
      "0:every row is stored",
      "1:nothing was written",
      "2:wrong usage",
      "5:only some rows may be stored"
    })
public final class ImportCommand extends StoreCommand {
  private static final int PREVIEW_ROWS = 10;
  private static final String NOTHING_WRITTEN = "; nothing was written";

  @Parameters(paramLabel = "FILE", description = "The file, or - for standard input.")
  private String file;

  @Mixin private FormatOption format;

  @Option(names = "--prefix", paramLabel = "TEXT", description = "Put this text before each key.")
  private String prefix = "";

  @Option(names = "--if-absent", description = "Keep the values of keys that exist.")
  private boolean ifAbsent;

  @Option(
      names = "--dry-run",
      description =
          "Only check the file, and show its first rows. Needs no cluster, unless a value exceeds the default limit.")
  private boolean dryRun;

  @Mixin private LayoutOptions layout;

  private final SizeCheck sizes = new SizeCheck();

  /** Null until the first write. */
  private @Nullable Loader loader;

  private long keys;

  @Override
  public int run() {
    Format chosen = format.require(file);
    ReadSettings settings = layout.settings(chosen);
    try (Progress progress = new Progress();
        Spool rows = new Spool(Spool.temporaryDirectory())) {
      BitSet repeated = check(chosen, settings, rows, progress);
      keys = rows.size() - repeated.cardinality();
      return dryRun ? preview(rows, repeated) : load(rows, repeated, progress);
    } catch (BadInputException e) {
      sayError(InputFile.name(file) + ": " + e.getMessage() + NOTHING_WRITTEN);
      return ExitCode.SOFTWARE;
    } catch (SynodException e) {
      String trial = e instanceof UnknownOutcomeException ? "; that write was only a trial" : "";
      sayError(
          access().explain(e) + (loader == null ? trial + NOTHING_WRITTEN : "; " + state(loader)));
      return loader == null ? ExitCode.SOFTWARE : ExitCodes.UNKNOWN_OUTCOME;
    }
  }

  /** Copies the file into the spool, and returns the indexes of the rows that are repeated. */
  private BitSet check(Format chosen, ReadSettings settings, Spool rows, Progress progress) {
    List<String> notes = new ArrayList<>();
    byte[] start = Text.utf8(prefix);
    Consumer<Row> spool =
        read -> {
          Row row = withPrefix(start, read);
          sizes.add(row);
          rows.add(row);
          progress.show("checked", rows.size(), 0);
        };
    try (InputStream in = InputFile.open(file, streams().in())) {
      chosen.read(in, settings, spool, notes::add);
    } catch (IOException e) {
      throw InputFile.unreadable(file, e);
    }
    BitSet repeated = RepeatedKeys.find(rows, RepeatedKeys.ROWS_PER_ROUND);
    if (!repeated.isEmpty()) {
      notes.add("repetitions are left out (" + Text.count(repeated.cardinality(), "row") + ")");
    }
    progress.clear();
    notes.forEach(this::say);
    return repeated;
  }

  private static Row withPrefix(byte[] prefix, Row row) {
    if (row.key().length == 0) {
      throw new BadInputException(row.line(), "the key is empty");
    }
    byte[] key = Arrays.copyOf(prefix, prefix.length + row.key().length);
    System.arraycopy(row.key(), 0, key, prefix.length, row.key().length);
    return new Row(row.line(), key, row.value());
  }

  private int preview(Spool rows, BitSet repeated) {
    Optional<BadInputException> byDefault = sizes.byDefault();
    if (byDefault.isPresent()) {
      try {
        sizes.ask(client(), timeout());
      } catch (SynodException e) {
        say("the default limit applies, because the cluster cannot be asked for its own");
        throw byDefault.get();
      }
    }
    if (!wantsJson()) {
      forEach(
          rows,
          repeated,
          PREVIEW_ROWS,
          row -> streams().line(Excerpt.of(row.key()) + "\t" + Excerpt.of(row.value())));
    }
    return print(
        JsonOutput.object().put("keys", keys).put("written", 0),
        "OK, the file has " + Text.count(keys, "key") + NOTHING_WRITTEN);
  }

  private int load(Spool rows, BitSet repeated, Progress progress) {
    sizes.ask(client(), timeout());
    Loader writes =
        new Loader(client(), timeout(), ifAbsent, done -> progress.show("stored", done, keys));
    loader = writes;
    forEach(rows, repeated, keys, writes::add);
    writes.finish();
    progress.clear();
    Progress.Rate rate = progress.rate(keys);
    ObjectNode json = rate.json().put("written", writes.written());
    String kept = ifAbsent ? ", of which " + (keys - writes.written()) + " existed already" : "";
    return print(json, "OK, imported " + rate.text() + kept);
  }

  private static void forEach(Spool rows, BitSet skipped, long limit, Consumer<Row> action) {
    Iterator<Row> all = rows.iterator();
    for (int index = 0, taken = 0; taken < limit && all.hasNext(); index++) {
      Row row = all.next();
      if (!skipped.get(index)) {
        action.accept(row);
        taken++;
      }
    }
  }

  private String state(Loader writes) {
    return "%d of %d keys are imported%s, and more may be. It is safe to repeat the command"
        .formatted(
            writes.done(), keys, writes.done() == 0 ? "" : ", up to line " + writes.lastLine());
  }

  @Override
  public String whenCancelled() {
    return ": " + (loader == null ? "nothing was written" : state(loader));
  }
}
