package synod.lab.torture;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import synod.lab.history.Bytes;
import synod.lab.history.Invocation;
import synod.lab.history.Invocation.Condition;
import synod.lab.history.Response;
import synod.lab.workload.Pace;
import synod.lab.workload.StoreClient;
import synod.lab.workload.TortureLoad;

/**
 * A client that accesses the shared keys through all nodes. It performs linearizable and stale
 * reads, puts, compare-and-set operations, deletes and multi-key transactions.
 */
final class TortureClient {
  private static final int MOST_TOGETHER = 3;

  private final StoreClient client;
  private final TortureLoad.Shared shared;
  private final Registers keys;
  private final Random random;
  private long writes;
  private long lastRevision;

  /** The register that this client used most recently and whose revision it knows. */
  private Registers.Register known = new Registers.Register(0, -1);

  private long knownRevision;

  TortureClient(StoreClient client, TortureLoad.Shared shared, Registers keys, Random random) {

    this.client = client;
    this.shared = shared;
    this.keys = keys;
    this.random = random;
  }

  void run(Pace pace) {
    while (shared.working().getAsBoolean()) {
      act();
      pace.await();
    }
  }

  private void act() {
    int dice = random.nextInt(100);
    if (dice < 15 && knownRevision > 0) {
      // The previously read revision is usually stale, but it is still current often enough to test
      // successful writes.
      write(known, put(known.key(), Condition.modRevision(knownRevision)));
      return;
    }
    if (dice < 25) {
      List<Registers.Register> together = keys.draw(random, random.nextInt(2, MOST_TOGETHER + 1));
      if (dice < 18) {
        readTogether(together);
      } else {
        writeTogether(together);
      }
      return;
    }
    Registers.Register register = keys.draw(random);
    Bytes key = register.key();
    if (dice < 45) {
      write(register, put(key, dice < 30 ? Condition.ABSENT : Condition.NONE));
    } else if (dice < 50) {
      write(register, new Invocation.Delete(key, Condition.NONE));
    } else if (dice < 90) {
      seen(register, client.read(new Invocation.Get(key), shared.lab().nodes()));
    } else {
      seen(register, client.read(new Invocation.StaleGet(key, lastRevision), shared.lab().nodes()));
    }
  }

  private Invocation put(Bytes key, Condition condition) {
    return new Invocation.Put(key, Bytes.utf8(client.name() + "." + ++writes), condition);
  }

  private void write(Registers.Register register, Invocation write) {
    written(List.of(register), client.write(write, shared.lab().nodes()));
    if (write instanceof Invocation.Delete) {
      know(register, 0);
    }
  }

  /**
   * Writes several keys in one transaction. The first key is put, possibly with a condition, and
   * each other key is put or deleted.
   */
  private void writeTogether(List<Registers.Register> drawn) {
    List<Registers.Register> registers = new ArrayList<>(drawn);
    Condition condition = Condition.NONE;
    if (knownRevision > 0 && random.nextBoolean()) {
      registers.removeIf(other -> other.place() == known.place());
      registers.add(0, known);
      condition = Condition.modRevision(knownRevision);
    }
    List<Invocation> writes = new ArrayList<>();
    writes.add(put(registers.get(0).key(), condition));
    for (Registers.Register other : registers.subList(1, registers.size())) {
      writes.add(
          random.nextInt(4) == 0
              ? new Invocation.Delete(other.key(), Condition.NONE)
              : put(other.key(), Condition.NONE));
    }
    written(registers, client.transact(writes, shared.lab().nodes()));
  }

  /**
   * Processes the outcome of a write to the registers. The first register becomes {@link #known}.
   */
  private void written(List<Registers.Register> registers, StoreClient.Done done) {
    Registers.Register register = registers.get(0);
    if (done.outcome() instanceof Response.Applied applied) {
      shared.availability().acknowledged(done.endNanos());
      lastRevision = Math.max(lastRevision, applied.revision());
      know(register, applied.revision());
      return;
    }
    if (done.outcome() instanceof Response.Unknown) {
      registers.forEach(keys::retire);
    }
    know(register, 0);
  }

  private void readTogether(List<Registers.Register> registers) {
    List<Invocation> reads = new ArrayList<>();
    registers.forEach(register -> reads.add(new Invocation.Get(register.key())));
    seen(registers.get(0), client.transact(reads, shared.lab().nodes()));
  }

  private void seen(Registers.Register register, StoreClient.Done done) {
    if (done.outcome() instanceof Response.Read result) {
      lastRevision = Math.max(lastRevision, result.storeRevision());
      know(register, result.seen().modRevision());
    }
  }

  /** Reads every key that is in use from every node. */
  void readEverywhere() {
    keys.current().forEach(register -> client.readEverywhere(register.key(), shared.lab().nodes()));
  }

  private void know(Registers.Register register, long modRevision) {
    known = register;
    knownRevision = modRevision;
  }
}
