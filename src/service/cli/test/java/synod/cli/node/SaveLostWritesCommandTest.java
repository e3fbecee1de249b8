package synod.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;
import synod.membership.Member;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.model.internal.Command;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.storage.DataDirectory;
import synod.storage.log.AcceptorStorage;
import synod.store.log.CommandCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

class SaveLostWritesCommandTest {
  private static final Set<Role> WITNESS = Set.of(Role.ACCEPTOR);

  @TempDir private Path directory;
  private final StringWriter said = new StringWriter();

  @Test
  void theWritesFromTheForkOnAreSavedInOrder() throws IOException {
    write(WITNESS, 2L);

    assertThat(save()).isZero();

    assertThat(said.toString()).contains("the writes of slots 2 to 4, 2 in all");
    List<String> lines = Files.readAllLines(directory.resolve("lost"));
    assertThat(lines).hasSize(2);
    assertThat(lines.get(0))
        .startsWith(
            "{\"slot\":3,\"request\":{\"type\":\"Put\",\"key\":\"cGFpZA==\",\"value\":\"eWVz\"");
    assertThat(lines.get(1))
        .contains("\"slot\":4", "\"success\":[{\"type\":\"Put\",\"key\":\"dHhu\"");

    assertThat(save()).isOne();
    assertThat(said.toString()).contains("lost exists");
  }

  @Test
  void aWitnessThatHasNotDivergedIsRefused() {
    write(WITNESS, null);
    assertThat(save()).isOne();
    assertThat(said.toString()).contains("n3 has not diverged");
  }

  @Test
  void aVoterIsReferredToABackup() {
    write(Set.of(Role.values()), 2L);
    assertThat(save()).isOne();
    assertThat(said.toString()).contains("synod backup --stale");
  }

  private int save() {
    PrintWriter to = new PrintWriter(said, true);
    return Main.commandLine()
        .setOut(to)
        .setErr(to)
        .execute("save-lost-writes", directory.toString(), directory.resolve("lost").toString());
  }

  private void write(Set<Role> roles, Long fork) {
    Members members =
        Members.founding(
            "cluster",
            "",
            List.of(new Member("n3", "host", 1, 2, new Member.EtcdPort(3, true), roles)),
            Quorums.majority(List.of("n3")),
            Map.of("n3", new Members.Vote("disk", 1)));
    Transaction.Step step =
        new Transaction.Put("txn".getBytes(UTF_8), new byte[1], false, 0, false);
    Command transact = new Command.Transact(new Transaction(List.of(), List.of(step), List.of()));
    try (DataDirectory data = DataDirectory.open(directory.resolve("n3"), "synod", "n3");
        AcceptorStorage log = data.openAcceptor()) {
      data.identity()
          .save(
              new NodeRecord(
                  NodeRecord.Stage.FORMED,
                  "disk",
                  "",
                  List.of(),
                  members,
                  members,
                  0,
                  null,
                  fork,
                  false));
      log.write(
          List.of(
              new DurableRecord.Learned(1, entry(put("kept"))),
              new DurableRecord.Learned(2, Entry.NO_OP),
              new DurableRecord.Learned(3, entry(put("paid"))),
              new DurableRecord.Learned(4, entry(transact))));
    }
  }

  private static Command put(String key) {
    return new Command.Put(
        key.getBytes(UTF_8), "yes".getBytes(UTF_8), Command.Condition.NONE, false, 0);
  }

  private static byte[] entry(Command command) {
    SessionId session = new SessionId(1, 0);
    List<SessionCommand> commands =
        List.of(
            new SessionCommand(0, session, 1, 0, command),
            new SessionCommand(1, session, 2, 0, new Command.Tick()));
    return EntryCodec.encode(0, List.of(CommandCodec.encode(1, "n1", commands)));
  }
}
