package synod.cli.transfer;

import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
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
import synod.concurrent.Causes;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Selection.Content;
import synod.storage.file.DurableFiles;

/**
 * {@code export}: writes the keys of one revision. The output begins only when all keys have been
 * read, so a failure of the cluster or a refused value leaves nothing, even in a pipe.
 */
@Command(
    name = "export",
    description = {
      "Write keys and values from one revision, in a format that import reads.",
      "The default, jsonl, holds any bytes, and the other formats only UTF-8. Leases and history are left out; \"synod backup\" keeps them.",
      "In csv and tsv, a cell that a spreadsheet would run as a formula gets a leading apostrophe, and so does its column's name. Import removes them."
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

  @Mixin private FormatOption format;

  private long leased;

  @Override
  public int run() {
    Format chosen =
        output == null ? format.of("").orElse(Format.JSONL) : format.require(output.toString());
    checkOutput();
    RowWriter writer = chosen.newWriter();
    try (Progress progress = new Progress();
        Spool rows =
            new Spool(output == null ? Spool.temporaryDirectory() : DurableFiles.parent(output))) {
      long revision = read(chosen, writer, rows, progress);
      progress.clear();
      write(writer, rows);
      return report(progress.rate(rows.size()), revision);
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
    Query.Range all = Query.Range.page(range, new byte[0], 0, Content.ALL, Query.Range.LATEST);
    boolean isRawOnTerminal = output == null && streams().isForPerson() && chosen.isTable();
    return new Pages(client(), timeout())
        .read(
            all,
            ReadOptions.LINEARIZABLE,
            page -> {
              for (KeyValue entry : page.entries()) {
                Row row = new Row(0, entry.key(), entry.value());
                if (!writer.admit(row)) {
                  throw refused(row, chosen + " cannot hold", "bytes that are not UTF-8");
                } else if (isRawOnTerminal && hasControls(row)) {
                  throw refused(row, "a terminal cannot show", "control characters");
                }
                rows.add(row);
                leased += entry.lease() == 0 ? 0 : 1;
              }
              progress.show("read", rows.size(), 0);
            })
        .readAt();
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

  private int report(Progress.Rate rate, long revision) {
    if (rate.keys() == 0) {
      Wildcards.advice(prefix, "export").ifPresent(this::say);
      if (output == null && Format.ofFile(prefix).isPresent()) {
        say("no key begins with " + prefix + "; to create that file, give --output " + prefix);
      }
    }
    String summary =
        "exported %s at revision %d; %d had a lease%s"
            .formatted(rate.text(), revision, leased, leased == 0 ? "" : ", which is left out");
    if (output == null) {
      say(summary);
      return ExitCode.OK;
    }
    return print(rate.json().put("revision", revision).put("leased", leased), "OK, " + summary);
  }
}
