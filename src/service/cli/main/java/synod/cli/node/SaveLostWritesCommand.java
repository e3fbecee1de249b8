package synod.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.io.CommandFailedException;
import synod.concurrent.Causes;
import synod.membership.Member;
import synod.membership.Members;
import synod.model.internal.Command.SetAccess;
import synod.storage.DataDirectory;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.log.AcceptorStorage;
import synod.store.LeaderHistory;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/**
 * {@code synod save-lost-writes}: copies the writes from the log of a diverged witness. A witness
 * has no keys from which a backup could be made, so the result is a list of requests.
 */
@Command(
    name = "save-lost-writes",
    mixinStandardHelpOptions = true,
    description = {
      "Save the writes that only a stopped witness holds.",
      "The file has one JSON object for each request, in the order of the log. Keys and values are in Base64."
    })
public final class SaveLostWritesCommand implements Runnable {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final int READ_BYTES = 1 << 20;

  @Spec private CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description =
          "The witness's data directory, such as data/n3, or the --data-dir of \"synod etcd\".")
  private Path directory;

  @Parameters(index = "1", paramLabel = "FILE", description = "The file to create.")
  private Path file;

  @Override
  public void run() {
    Path path = NodeDirectory.find(directory);
    Identity owner = Identity.read(path);
    long fork = fork(owner);
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new CommandFailedException(file + " exists; name another file");
    }
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try (DataDirectory data = DataDirectory.open(path, owner.cluster(), owner.node());
        AcceptorStorage log = data.openAcceptor()) {
      long from = Math.max(fork, log.chosen().from());
      long count;
      try (OutputStream out = new BufferedOutputStream(DurableFiles.create(part))) {
        count = copy(log, from, out);
      }
      DurableFiles.commit(part, file);
      spec.commandLine()
          .getOut()
          .printf(
              "%s has the writes of slots %d to %d, %d in all%s%n",
              file,
              from,
              log.chosen().upTo(),
              count,
              fork == 0 ? ". The cluster may have the first of them too" : "");
    } catch (IOException e) {
      throw new CommandFailedException(
          file
              + " can't be written ("
              + Causes.message(e)
              + "); free some space, or name another file",
          e);
    }
  }

  /** Returns the slot from which the witness's log differs, or 0 if that slot is not known. */
  private static long fork(Identity owner) {
    Long fork = owner.membership().fork();
    Members members = owner.membership().members();
    if (fork == null || members == null) {
      throw new CommandFailedException(
          owner.node() + " has not diverged, so it holds no lost writes");
    } else if (members.node(owner.node()).filter(Member::isWitness).isEmpty()) {
      throw new CommandFailedException(
          owner.node()
              + " is not a witness; start it, and save its data with \"synod backup --stale\"");
    }
    return fork;
  }

  private static long copy(AcceptorStorage log, long from, OutputStream out) throws IOException {
    long count = 0;
    long slot = from;
    while (slot <= log.chosen().upTo()) {
      List<byte[]> entries = log.values(slot, READ_BYTES);
      if (entries.isEmpty()) {
        throw new CommandFailedException(
            "the log lacks slot " + slot + "; keep a copy of the data directory");
      }
      for (byte[] entry : entries) {
        for (SessionCommand sent : writes(entry)) {
          ObjectNode line = JSON.objectNode().put("slot", slot);
          line.set("request", json(sent.command().bare()));
          out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
          count++;
        }
        slot++;
      }
    }
    return count;
  }

  private static List<SessionCommand> writes(byte[] entry) {
    return EntryCodec.isNoOp(entry)
        ? List.of()
        : EntryCodec.decode(entry).batches().stream()
            .flatMap(batch -> batch.commands().stream())
            .filter(sent -> LeaderHistory.isWrite(sent.command()))
            .toList();
  }

  /** Renders every field of a command, so that a new field is never left out. */
  private static JsonNode json(@Nullable Object value) {
    if (value instanceof SetAccess) {
      // The command holds all users with their password hashes, and not the change.
      return JSON.objectNode().put("type", "SetAccess");
    } else if (value instanceof Record fields) {
      ObjectNode object = JSON.objectNode().put("type", value.getClass().getSimpleName());
      for (RecordComponent field : value.getClass().getRecordComponents()) {
        try {
          object.set(field.getName(), json(field.getAccessor().invoke(fields)));
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException("commands are public records", e);
        }
      }
      return object;
    } else if (value instanceof Collection<?> elements) {
      ArrayNode array = JSON.arrayNode();
      elements.forEach(element -> array.add(json(element)));
      return array;
    }
    return JSON.pojoNode(value);
  }
}
