package synod.cli.kv;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.client.WriteOptions;

/** {@code put}: sets a key. */
@Command(
    name = "put",
    description =
        "Set a key. If the value begins with a dash, put -- before it, as in put k -- -1.",
    footer =
        "Without VALUE, or with --file -, the value is read from standard input: date | ${ROOT-COMMAND-NAME} put now",
    exitCodeList = {
      "0:stored",
      "1:definitely not stored",
      "2:wrong usage",
      "4:the condition did not hold",
      "5:outcome unknown: may or may not be stored"
    })
public final class PutCommand extends WriteCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value to store.")
  private @Nullable String value;

  @Option(names = "--file", paramLabel = "FILE", description = "Read the value from a file.")
  private @Nullable String file;

  @ArgGroup private When when = new When();

  @Option(
      names = "--lease",
      paramLabel = "ID",
      description = "Attach the key to this lease, given in hexadecimal as etcdctl prints it.")
  private @Nullable String lease;

  private static final class When {
    @Option(
        names = "--if-revision",
        paramLabel = "N",
        description =
            "Write only if the key is at this revision; 0 means that the key must not exist.")
    private @Nullable Long revision;

    @Option(names = "--if-absent", description = "Write only if the key does not exist.")
    private boolean absent;

    WriteOptions addTo(WriteOptions options) {
      if (absent) {
        return options.ifAbsent();
      }
      return revision == null ? options : options.ifRevision(revision);
    }
  }

  @Override
  public int run() {
    if (value != null && file != null) {
      throw new UsageException("give a VALUE or --file, and not both");
    }
    byte[] bytes =
        value != null
            ? Text.utf8(value)
            : file != null ? ValueFile.read(file, streams().in()) : piped();
    return put(key, bytes, when.addTo(options()).withLease(lease == null ? 0 : leaseId(lease)));
  }

  /**
   * Reads the value from a pipe. Empty input is refused, since it is likely a scripting mistake.
   */
  private byte[] piped() {
    byte[] bytes =
        streams().in() == null || streams().isForPerson()
            ? new byte[0]
            : ValueFile.read("-", streams().in());
    if (bytes.length == 0) {
      throw new UsageException(
          "no value. Give a VALUE ('' is empty) or --file"
              + (streams().in() == null ? "" : ", or pipe one in"));
    }
    return bytes;
  }

  private static long leaseId(String lease) {
    if (!lease.matches("0*[1-9a-fA-F]\\p{XDigit}{0,15}")) {
      throw new UsageException(lease + " is not a lease id, as printed by etcdctl lease grant");
    }
    return Long.parseUnsignedLong(lease, 16);
  }
}
