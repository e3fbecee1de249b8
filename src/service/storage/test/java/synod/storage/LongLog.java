package synod.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import synod.model.internal.Command;
import synod.model.internal.SessionId;
import synod.store.KvStateMachine;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/** An endless, deterministic log with commands of every kind: a slot always has the same entry. */
public final class LongLog {
  private static final SessionId SESSION = new SessionId(1, 0);

  private LongLog() {}

  /** Applies the next entries. */
  public static void apply(KvStateMachine machine, int count) {
    List<byte[]> entries = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      entries.add(entry(machine.applied() + i));
    }
    machine.apply(machine.applied() + 1, entries);
  }

  /** Whether the stored records match the log. */
  public static boolean isIntact(KvStateMachine machine) {
    Optional<Boolean> sound = machine.scrub(1 << 20);
    while (sound.isEmpty()) {
      sound = machine.scrub(1 << 20);
    }
    return sound.get();
  }

  private static byte[] entry(long slot) {
    Random random = new Random(slot);
    SessionCommand sent =
        slot == 1
            ? new SessionCommand(1, null, 0, 0, new Command.OpenSession(600_000))
            : new SessionCommand(
                slot,
                SESSION,
                slot,
                Math.max(0, slot - 1 - random.nextInt(20)),
                command(slot, random));
    return EntryCodec.encode(1_000_000 + slot, List.of(BatchCodec.encode(1, "n1", List.of(sent))));
  }

  private static Command command(long slot, Random random) {
    byte[] key = ("k" + random.nextInt(300)).getBytes(UTF_8);
    boolean wantsPrevious = random.nextBoolean();
    return switch (random.nextInt(12)) {
      case 0, 1, 2 -> new Command.Delete(key, Command.Condition.NONE, wantsPrevious);
      case 3 -> new Command.Compact(Math.max(1, slot / 2 - 50));

      default -> {
        byte[] value = new byte[random.nextInt(4) == 0 ? 200_000 : 300];
        random.nextBytes(value);
        yield new Command.Put(key, value, Command.Condition.NONE, wantsPrevious);
      }
    };
  }
}
