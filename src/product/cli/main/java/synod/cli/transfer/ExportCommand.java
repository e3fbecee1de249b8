package synod.cli.transfer;

import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.io.Wildcards;
import synod.cli.kv.Pages;
import synod.cli.remote.StoreCommand;
import synod.cli.transfer.format.Excerpt;
import synod.cli.transfer.format.Format;
import synod.cli.transfer.format.Row;
import synod.cli.transfer.format.RowWriter;
import synod.client.ReadOptions;
import synod.client.exception.CompactedException;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Selection.Content;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/**
 * {@code export}: writes the keys of one revision. The output begins only when all keys have been
 * read, so a failure of the cluster or a refused value leaves nothing, even in a pipe.
 */
@Command(
    name = "export",
    description = {
      "Write keys and values from one revision, in a format that import reads.",
      "The default, jsonl, holds any bytes, and the other formats only UTF-8. Keys with a lease are left out, and so is the history; \"synod backup\" keeps both."
    },
    exitCodeList = {"0:the export is complete", "1:nothing was exported", "2:wrong usage"})
public final class ExportCommand extends StoreCommand {
  @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", defaultValue = "")
  private String prefix;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "Create this file, instead of writing to standard output.")
  private @Nullable Path output;

  @Option(names = "--force", description = "Replace the file if it exists.")
  private boolean force;

  @Option(names = "--strip-prefix", description = "Remove PREFIX from each key.")
  private boolean stripPrefix;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "Export this revision, such as the one before an import.")
  private @Nullable Long revision;

  @Option(
      names = "--with-leased",
      description = "Also export keys with a lease, but not their leases.")
  private boolean withLeased;

  @Mixin private FormatOption format;

  private long leased;

  @Override
  public int run() {
    Format chosen =
        output == null ? format.of("").orElse(Format.JSONL) : format.require(output.toString());
    if (stripPrefix && prefix.isEmpty()) {
      throw new UsageException("--strip-prefix needs a PREFIX");
    } else if (revision != null && revision < 0) {
      throw new UsageException("--revision: at least 0, not " + revision);
    }
    checkOutput();
    RowWriter writer = chosen.newWriter();
    try (Progress progress = new Progress();
        Spool rows =
            new Spool(output == null ? Spool.temporaryDirectory() : DurableFiles.parent(output))) {
      long readAt = read(chosen, writer, rows, progress);
      progress.clear();
      write(writer, rows);
      return report(progress.rate(rows.size()), readAt);
    } catch (CompactedException e) {
      throw new CommandFailedException(
          "revision %d was compacted. The oldest that can be exported is %d, and only a backup can have older ones"
              .formatted(revision, e.compacted() + 1),
          e);
    }
  }

  private void checkOutput() {
    if (output == null) {
      if (force || wantsJson()) {
        throw new UsageException(
            force
                ? "--force needs --output"
                : "--json needs --output. To export JSON, give --format json");
      }
    } else if (!Files.isDirectory(DurableFiles.parent(output))) {
      throw new CommandFailedException("there is no directory " + DurableFiles.parent(output));
    } else if (Files.exists(output, LinkOption.NOFOLLOW_LINKS)) {
      // The final rename would replace a link or a device itself.
      if (!Files.isRegularFile(output, LinkOption.NOFOLLOW_LINKS)) {
        throw new CommandFailedException(
            output + " is not a regular file. Leave out --output to write to a pipe");
      } else if (!force) {
        throw new CommandFailedException(output + " exists; --force replaces it");
      }
    }
  }

  /** Copies the keys into the spool, and returns their revision. */
  private long read(Format chosen, RowWriter writer, Spool rows, Progress progress) {
    KeyRange range = KeyRange.withPrefix(Text.utf8(prefix));
    long at = revision == null ? Query.Range.LATEST : revision;
    Query.Range all = Query.Range.page(range, new byte[0], 0, Content.ALL, at);
    int stripped = stripPrefix ? Text.utf8(prefix).length : 0;
    boolean isRawOnTerminal = output == null && streams().isForPerson() && chosen.isTable();
    return new Pages(client(), timeout())
        .read(
            all,
            ReadOptions.LINEARIZABLE,
            page -> {
              for (KeyValue entry : page.entries()) {
                leased += entry.lease() == 0 ? 0 : 1;
                if (entry.lease() != 0 && !withLeased) {
                  continue;
                }
                Row row = row(entry, stripped);
                if (!writer.admit(row)) {
                  throw refused(row, chosen + " cannot hold", "bytes that are not UTF-8");
                } else if (isRawOnTerminal && hasControls(row)) {
                  throw refused(row, "a terminal cannot show", "control characters");
                }
                rows.add(row);
              }
              progress.show("read", rows.size(), 0);
            })
        .readAt();
  }

  private static Row row(KeyValue entry, int stripped) {
    byte[] key = entry.key();
    if (key.length == stripped) {
      throw new CommandFailedException(
          "the key %s would be empty without the prefix. Leave out --strip-prefix; nothing was exported"
              .formatted(Excerpt.quoted(key)));
    }
    return new Row(0, Arrays.copyOfRange(key, stripped, key.length), entry.value());
  }

  private static boolean hasControls(Row row) {
    return RowWriter.hasControls(RowWriter.text(row.key()) + RowWriter.text(row.value()));
  }

  private static CommandFailedException refused(Row row, String cannot, String content) {
    return new CommandFailedException(
        "%s the key %s, because it or its value has %s. The format jsonl holds any bytes; nothing was exported"
            .formatted(cannot, Excerpt.quoted(row.key()), content));
  }

  private void write(RowWriter writer, Spool rows) {
    try {
      if (output == null) {
        writer.write(rows, new OutputStreamWriter(streams().out(), StandardCharsets.UTF_8));
        return;
      }
      Path part = Files.createTempFile(DurableFiles.parent(output), "synod-", ".part");
      try {
        try (OutputStream out = DurableFiles.create(part)) {
          writer.write(rows, new OutputStreamWriter(out, StandardCharsets.UTF_8));
        }
        DurableFiles.commit(part, output);
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (IOException e) {
      throw new CommandFailedException("the export cannot be written: " + Causes.message(e), e);
    }
  }

  private int report(Progress.Rate rate, long readAt) {
    if (rate.keys() == 0 && leased == 0) {
      Wildcards.advice(prefix, "export").ifPresent(this::say);
      if (output == null && Format.ofFile(prefix).isPresent()) {
        say("no key begins with " + prefix + "; to create that file, give --output " + prefix);
      }
    }
    String summary = "exported %s at revision %d%s".formatted(rate.text(), readAt, aboutLeases());
    if (output == null) {
      say(summary);
      return ExitCode.OK;
    }
    return print(rate.json().put("revision", readAt).put("leased", leased), "OK, " + summary);
  }

  private String aboutLeases() {
    if (leased == 0) {
      return "";
    }
    return withLeased
        ? "; %d had a lease, and an import would create such a key without one".formatted(leased)
        : "; left out %s with a lease, which --with-leased includes"
            .formatted(Text.count(leased, "key"));
  }
}
