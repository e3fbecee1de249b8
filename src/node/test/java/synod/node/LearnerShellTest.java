package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import synod.kv.Command;
import synod.kv.CommandCodec;
import synod.kv.EntryCodec;
import synod.kv.FormatVersion;
import synod.kv.KvStateMachine;
import synod.kv.SessionCommand;
import synod.kv.SessionId;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.sim.MemoryStore;

/** The learner of a node that is upgraded before the others. */
class LearnerShellTest {
  private static final long NOW = 1_000_000_000L;

  @Test
  void learnersOfOlderProgramsGetOnlyWhatTheyKnow() {
    assertThat(toOtherLearners(FormatVersion.EPOCHS - 1)).containsOnly(new Message.FetchChosen(2));
  }

  @Test
  void onceAllKnowEpochsLearnersTellEachOtherTheirProgress() {
    assertThat(toOtherLearners(FormatVersion.EPOCHS)).containsOnly(new Message.Progress(2, 1));
  }

  @Test
  void aRaisedVersionSurvivesACrash() {
    FakeStorage storage = new FakeStorage();
    LearnerShell shell = shell(storage);

    shell.receive("n1", new Message.ChosenHere(1, raiseTo(FormatVersion.LATEST)), NOW);
    Optional.ofNullable(shell.takeBlocking()).ifPresent(Supplier::get);
    MemoryStore disk = (MemoryStore) storage.state();
    disk.crash(disk.unflushedCommits());

    assertThat(new KvStateMachine(disk).version()).isEqualTo(FormatVersion.LATEST);
  }

  private static byte[] raiseTo(int version) {
    List<SessionCommand> raise =
        List.of(
            new SessionCommand(0, null, 0, 0, new Command.OpenSession(60_000)),
            new SessionCommand(1, new SessionId(1, 0), 1, 0, new Command.RaiseVersion(version)));
    return EntryCodec.encode(0, List.of(CommandCodec.encode(0, "n1", raise)));
  }

  private static LearnerShell shell(FakeStorage storage) {
    NodeConfig config = ConfigReader.read(new ConfigFiles(null, null, Map.of()).load(), "n1");
    return new LearnerShell(new NodeContext(config, storage, () -> NOW, () -> 1, new Random(1)));
  }

  /** The first messages of a learner whose log has one entry, which raises the version. */
  private static List<Message> toOtherLearners(int version) {
    FakeStorage storage = new FakeStorage();
    new KvStateMachine(storage.state()).apply(1, List.of(raiseTo(version)));
    LearnerShell shell = shell(storage);
    return shell.tick(shell.wakeUpAt()).stream()
        .filter(effect -> effect instanceof Effect.Send send && send.role() == Role.LEARNER)
        .map(send -> ((Effect.Send) send).message())
        .toList();
  }
}
