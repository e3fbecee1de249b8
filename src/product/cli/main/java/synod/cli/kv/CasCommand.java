package synod.cli.kv;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.cli.io.Text;

/** {@code cas}: sets a key only if the key has not changed since it was read (compare-and-swap). */
@Command(
    name = "cas",
    description = "Compare and set: set a key only if it hasn't changed since it was read.",
    exitCodeList = {
      "0:stored",
      "1:definitely not stored",
      "2:wrong usage",
      "4:the key is at another revision",
      "5:outcome unknown: may or may not be stored"
    })
public final class CasCommand extends WriteCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key;

  @Parameters(
      index = "1",
      paramLabel = "REVISION",
      description = "The expected revision, or 0 if the key must not exist.")
  private long revision;

  @Parameters(index = "2", paramLabel = "VALUE")
  private String value;

  @Override
  public int run() {
    return put(key, Text.utf8(value), options().ifRevision(revision));
  }
}
