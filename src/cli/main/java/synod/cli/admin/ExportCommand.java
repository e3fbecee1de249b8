package synod.cli.admin;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.remote.KeyPages;
import synod.cli.remote.StoreCommand;
import synod.http.io.PercentEncoding;
import synod.model.KeyValue;
import synod.model.internal.KvLimits;
import synod.model.internal.Query.PageAnswer;
import synod.storage.file.DurableFiles;

/**
 * {@code export}: exports keys to a file. The output is written to a temporary file, which is
 * renamed when the export is complete.
 */
@Command(
    name = "export",
    description = {
      "Export a consistent copy of keys and values to a file.",
      "Each key is a line of JSON. Keys with a lease, such as locks, are skipped because they would never expire after an import."
    },
    exitCodeList = {"0:the file is complete", "1:no file was written", "2:wrong usage"})
public final class ExportCommand extends StoreCommand {
  @Parameters(paramLabel = "FILE", description = "The file to create.")
  private Path file;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      defaultValue = "",
      description = "Export only keys with this prefix.")
  private String prefix;

  @Option(names = "--force", description = "Replace the file if it exists.")
  private boolean force;

  private long exported;
  private long leased;

  @Override
  public int run() {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      return fail(ExitCode.SOFTWARE, file + " is not a regular file");
    } else if (Files.exists(file) && !force) {
      return fail(ExitCode.SOFTWARE, file + " exists; --force replaces it");
    } else if (!Files.isWritable(file.toAbsolutePath().getParent())) {
      return fail(ExitCode.SOFTWARE, file + ": its directory is missing or can't be written to");
    }
    try {
      return report(writeFile());
    } catch (IOException e) {
      return fail(ExitCode.SOFTWARE, file + " can't be written: " + e.getMessage());
    }
  }

  /** Writes the export file and returns the revision at which the keys were read. */
  private long writeFile() throws IOException {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try {
      long revision;
      try (Writer out = new OutputStreamWriter(DurableFiles.create(part), StandardCharsets.UTF_8)) {
        revision = writeKeys(out);
      }
      DurableFiles.commit(part, file);
      return revision;
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private long writeKeys(Writer out) throws IOException {
    PageAnswer page = writePage(out, "");
    long revision = page.revision();
    while (page.more()) {
      byte[] last = page.entries().get(page.entries().size() - 1).key();
      page = writePage(out, "&revision=" + revision + "&after=" + PercentEncoding.encode(last));
    }
    return revision;
  }

  private PageAnswer writePage(Writer out, String position) throws IOException {
    String range = "limit=" + KvLimits.MAX_LIST_LIMIT + "&prefix=" + Text.percentEncoded(prefix);
    PageAnswer page = KeyPages.read(access().nodes(), range + position, timeout());
    for (KeyValue entry : page.entries()) {
      if (entry.lease() == 0) {
        out.write(new KeyLine(entry.key(), entry.value()).text() + "\n");
        exported++;
      } else {
        leased++;
      }
    }
    return page;
  }

  private int report(long revision) {
    String leftOut = leased == 0 ? "" : "; skipped " + Text.count(leased, "leased key");
    return print(
        JsonOutput.object()
            .put("revision", revision)
            .put("exported", exported)
            .put("leased", leased),
        "exported " + Text.count(exported, "key") + " as of revision " + revision + leftOut);
  }
}
