package synod.cli.admin;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.CommandFailedException;
import synod.cli.io.JsonOutput;
import synod.cli.remote.HttpAddress;
import synod.cli.remote.HttpNodes;
import synod.cli.remote.StoreCommand;
import synod.client.exception.RefusedException;
import synod.client.internal.ConnectionException;
import synod.client.internal.ConnectionFailure;
import synod.client.internal.NodeRotation.Trouble;
import synod.model.Reason;
import synod.platform.concurrent.Causes;
import synod.storage.backup.BackupFile;
import synod.storage.file.DurableFiles;
import synod.storage.snapshot.SnapshotException;

/** {@code backup}: writes a point-in-time copy of the whole store to a file. */
@Command(
    name = "backup",
    description = {
      "Back up a running cluster to a file.",
      "The file is an etcd snapshot with keys, history, leases and users; \"synod restore\" or etcdutl creates a new cluster from it.",
      "--timeout limits the wait for each node to start sending."
    },
    defaultValueProvider = BackupCommand.DefaultTimeout.class,
    exitCodeList = {
      "0:the backup is complete and durable",
      "1:no backup was made",
      "2:wrong usage"
    })
public final class BackupCommand extends StoreCommand {
  private static final long STALL_SECONDS = 30;

  /**
   * Provides a longer default timeout, because a node reads the metadata of all keys before it
   * starts sending the backup.
   */
  static final class DefaultTimeout implements IDefaultValueProvider {
    @Override
    public @Nullable String defaultValue(ArgSpec option) {
      return option instanceof OptionSpec known && known.longestName().equals("--timeout")
          ? "60s"
          : null;
    }
  }

  @Parameters(paramLabel = "FILE", description = "The file to create.")
  private Path file;

  @Option(names = "--force", description = "Replace the file if it exists.")
  private boolean force;

  @Option(names = "--stale", description = "Copy one node's local replica, which may be outdated.")
  private boolean stale;

  @Override
  public int run() {
    if (Files.isDirectory(file)) {
      return fail(ExitCode.SOFTWARE, file + " is a directory");
    } else if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
        && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      // The final rename would replace the pipe or link itself, even if that is /dev/stdout.
      return fail(
          ExitCode.SOFTWARE, file + " is a pipe, a device or a symbolic link; name a regular file");
    } else if (Files.exists(file) && !force) {
      return fail(ExitCode.SOFTWARE, file + " exists; --force replaces it");
    }
    long begin = System.nanoTime();
    Path part = file.resolveSibling(file.getFileName() + ".part");
    Map<HttpAddress, Trouble> troubles = new LinkedHashMap<>();
    Queue<HttpAddress> nodes = new ArrayDeque<>(access().nodes().gatewaysInTurn());
    while (!nodes.isEmpty()) {
      HttpAddress node = nodes.remove();
      try {
        fetch(node, part);
        BackupFile backup = BackupFile.verify(part);
        DurableFiles.commit(part, file);
        report(backup, node, (System.nanoTime() - begin) / 1e9);
        if (stale) {
          say(
              "WRITES AFTER REVISION %d ARE NOT IN THIS BACKUP, EVEN IF THEY WERE ACKNOWLEDGED"
                  .formatted(backup.summary().revision()));
        }
        return ExitCode.OK;
      } catch (ConnectException | HttpTimeoutException e) {
        troubles.put(node, HttpNodes.trouble(node, e));
        // On a busy machine, the first TLS handshake of a JVM can outlast the connect timeout.
        if (e instanceof HttpConnectTimeoutException
            && System.nanoTime() - begin < timeout().toNanos()) {
          nodes.add(node);
        }
      } catch (IOException | SnapshotException e) {
        ConnectionFailure tls = e instanceof SSLException ? ConnectionFailure.of(e) : null;
        troubles.put(node, new Trouble(Causes.message(e), tls));
      } finally {
        delete(part);
      }
    }
    throw new RefusedException(
        Reason.UNAVAILABLE,
        troubles.entrySet().stream()
            .map(each -> each.getKey().name() + ": " + each.getValue().why())
            .collect(Collectors.joining("; ", "no backup was made (", ")")),
        ConnectionException.of(troubles.values()));
  }

  private void fetch(HttpAddress node, Path to) throws IOException {
    String url = node.url() + "/v1/snapshot" + (stale ? "?consistency=stale" : "");
    try (InputStream in = access().nodes().open(url, timeout());
        OutputStream out = create(to)) {
      byte[] buffer = new byte[64 << 10];
      long received = 0;
      for (int count; (count = read(in, buffer, received)) >= 0; received += count) {
        try {
          out.write(buffer, 0, count);
        } catch (IOException e) {
          throw unwritable(e);
        }
      }
    }
  }

  private OutputStream create(Path part) {
    try {
      return DurableFiles.create(part);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /** Ends the command, because the download from another node would fail in the same way. */
  private CommandFailedException unwritable(IOException cause) {
    return new CommandFailedException(
        "no backup was made, because "
            + file
            + " cannot be written ("
            + Causes.message(cause)
            + "); free some space, or name another file",
        cause);
  }

  /** Reads the next bytes of a download, and aborts the download if it stalls. */
  private static int read(InputStream in, byte[] buffer, long received) throws IOException {
    CompletableFuture<Void> reading = new CompletableFuture<>();
    reading.orTimeout(STALL_SECONDS, TimeUnit.SECONDS).exceptionally(stalled -> abort(in));
    try {
      return in.read(buffer);
    } catch (IOException e) {
      throw new IOException(
          reading.isDone()
              ? "sent nothing for " + STALL_SECONDS + " s"
              : "broke the connection off after " + received + " bytes",
          e);
    } finally {
      reading.complete(null);
    }
  }

  private static Void abort(InputStream in) {
    try {
      in.close();
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void delete(Path part) {
    try {
      Files.deleteIfExists(part);
    } catch (IOException e) {
      say(part + " cannot be deleted: " + Causes.message(e));
    }
  }

  private void report(BackupFile backup, HttpAddress node, double seconds) throws IOException {
    long bytes = Files.size(file);
    print(
        JsonOutput.object()
            .put("file", file.toString())
            .put("bytes", bytes)
            .put("revision", backup.summary().revision())
            .put("node", node.name()),
        String.format(
            Locale.ROOT,
            "%s, %.1f MB from %s in %.1f s",
            backup,
            bytes / 1e6,
            node.name(),
            seconds));
  }
}
