package synod.cli.kv;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.api.http.kv.ListHandler;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CancellableWaits;
import synod.cli.io.ExitCodes;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.io.Wildcards;
import synod.client.WriteOptions;
import synod.client.WriteResult;

/** {@code delete}: deletes a key. */
@Command(
    name = "delete",
    aliases = "del",
    description = "Delete a key, or all keys with a prefix.",
    exitCodeList = {
      "0:deleted",
      "1:definitely not deleted",
      "2:wrong usage",
      "3:the key did not exist",
      "4:the condition did not hold",
      "5:outcome unknown: may or may not be deleted"
    })
public final class DeleteCommand extends WriteCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Delete only if the key is at this revision.")
  private @Nullable Long revision;

  @Option(
      names = "--prefix",
      description = "Atomically delete all keys that begin with KEY; '' matches every key.")
  private boolean all;

  @Override
  public int run() {
    if (all) {
      return deleteAll();
    }
    WriteOptions options = revision == null ? options() : options().ifRevision(revision);
    WriteResult result = CancellableWaits.result(client().delete(Text.utf8(key), options));
    int exitCode = report(result);
    if (exitCode == ExitCodes.NOT_FOUND) {
      adviseOnWildcard();
    }
    return exitCode;
  }

  private int deleteAll() {
    if (revision != null || wantsPrevious()) {
      throw new UsageException("--prefix cannot be combined with --if-revision or --prev");
    }
    String target = "/v1/kv?prefix=" + Text.percentEncoded(key);
    HttpAnswer answer = access().nodes().write("DELETE", target, timeout());
    ListHandler.Deleted done = answer.expectWritten(ListHandler.Deleted.class);
    if (done.deleted() == 0) {
      adviseOnWildcard();
    }
    String keys = Text.count(done.deleted(), "key");
    return print(answer.json(), "OK, deleted " + keys + ", revision " + done.revision());
  }

  private void adviseOnWildcard() {
    Wildcards.advice(key, "delete --prefix").ifPresent(this::say);
  }
}
