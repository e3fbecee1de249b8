package synod.cli.admin;

import java.io.IOException;
import java.io.LineNumberReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.CommandFailedException;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.remote.StoreCommand;
import synod.client.GetResult;
import synod.client.Pending;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.model.KeyValue;
import synod.model.internal.KvLimits;

/** {@code import}: writes the keys from an export file to the store, in batches. */
@Command(
    name = "import",
    description = {
      "Import keys from a file created by export.",
      "Each line has the form {\"key\":\"a\",\"value\":\"b\"}, or has key64 or value64 in Base64. The whole file is checked"
          + " first. The import is not atomic, but it is safe to repeat."
    },
    exitCodeList = {
      "0:the store has all keys of the file",
      "1:failed; imported keys stay",
      "2:wrong usage",
      "4:some keys differ, and were left as they are",
      "5:outcome unknown: run the command again"
    })
public final class ImportCommand extends StoreCommand {
  private static final int BATCH_KEYS = 128;

  @Parameters(paramLabel = "FILE", description = "The file to read.")
  private Path file;

  @Option(names = "--overwrite", description = "Replace the values of keys that exist.")
  private boolean overwrite;

  private final Map<byte[], KeyLine> batch = new TreeMap<>(Arrays::compareUnsigned);
  private long batchBytes;
  private long imported;
  private long same;
  private long differing;
  private byte[] lastDiffering;

  @Override
  public int run() {
    if (!Files.isRegularFile(file)) {
      return fail(
          ExitCode.SOFTWARE,
          file + (Files.exists(file) ? " is not a regular file" : ": no such file"));
    }
    // Validate the whole file first, so that a late error cannot leave a partial import.
    read(line -> {});
    try (SynodClient client = access().connect(timeout())) {
      read(line -> add(line, client));
      flush(client);
    }
    print(
        JsonOutput.object().put("imported", imported).put("same", same).put("differing", differing),
        "imported "
            + Text.count(imported, "key")
            + (same == 0 ? "" : "; found " + same + " already here"));
    return differing == 0
        ? ExitCode.OK
        : fail(
            ExitCodes.CONDITION_FAILED,
            "kept the existing value of %s, such as %s; use --overwrite to replace them"
                .formatted(Text.count(differing, "key"), Text.printable(lastDiffering)));
  }

  private void read(Consumer<KeyLine> each) {
    try (LineNumberReader in = new LineNumberReader(Files.newBufferedReader(file))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (!line.isBlank()) {
          each.accept(parse(line, in.getLineNumber()));
        }
      }
    } catch (CharacterCodingException e) {
      throw new CommandFailedException(
          file + " is not UTF-8 text; for a backup, see synod restore --help", e);
    } catch (IOException e) {
      throw new CommandFailedException(file + " can't be read: " + e.getMessage(), e);
    }
  }

  private KeyLine parse(String line, int number) {
    try {
      return KeyLine.parse(line);
    } catch (IllegalArgumentException e) {
      throw new CommandFailedException(file + ": line " + number + ": " + e.getMessage(), e);
    }
  }

  private void add(KeyLine line, SynodClient client) {
    // Flush the batch before a repeated key, so that the puts of that key take effect in order.
    if (batch.size() == BATCH_KEYS
        || batchBytes > KvLimits.MAX_PAGE_BYTES
        || batch.containsKey(line.key())) {
      flush(client);
    }
    batch.put(line.key(), line);
    batchBytes += line.value().length;
  }

  private void flush(SynodClient client) {
    WriteOptions options = overwrite ? WriteOptions.DEFAULT : WriteOptions.DEFAULT.ifAbsent();
    Map<KeyLine, Pending<WriteResult>> puts = new LinkedHashMap<>();
    batch.values().forEach(line -> puts.put(line, client.put(line.key(), line.value(), options)));
    Map<KeyLine, Pending<GetResult>> existing = new LinkedHashMap<>();
    puts.forEach(
        (line, put) -> {
          if (put.await() instanceof WriteResult.Applied) {
            imported++;
          } else {
            existing.put(line, client.get(line.key()));
          }
        });
    existing.forEach((line, get) -> compare(line, get.await().entry().orElse(null)));
    batch.clear();
    batchBytes = 0;
  }

  private void compare(KeyLine line, KeyValue stored) {
    if (stored != null && Arrays.equals(stored.value(), line.value())) {
      same++;
    } else {
      differing++;
      lastDiffering = line.key();
    }
  }
}
