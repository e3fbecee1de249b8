package synod.lab.torture;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import synod.cli.local.LocalNode;
import synod.lab.history.Bytes;
import synod.lab.history.Invocation;
import synod.lab.history.Invocation.Condition;
import synod.lab.history.Response;
import synod.lab.workload.Availability;
import synod.lab.workload.Pace;
import synod.lab.workload.StoreClient;
import synod.lab.workload.Tally;

/**
 * One client that sends linearizable and stale reads, puts, compare-and-sets, deletes and multi-key
 * transactions on the shared keys to all nodes.
 */
final class TortureClient implements Runnable {
  private static final int MOST_TOGETHER = 3;

  /** State shared by all clients. */
  record Common(
      Supplier<List<LocalNode>> nodes,
      Registers registers,
      Tally tally,
      Availability availability) {}

  private final String name;
  private final StoreClient client;
  private final Common common;
  private final Random random;
  private final Pace pace;
  private final BooleanSupplier working;
  private long writes;
  private long lastRevision;

  /** The key that this client used last, with its known revision. */
  private Registers.Register known = new Registers.Register(0, -1);

  private long knownRevision;

  /**
   * @param working whether to continue
   */
  TortureClient(
      String name,
      StoreClient client,
      Common common,
      Random random,
      Pace pace,
      BooleanSupplier working) {
    this.name = name;
    this.client = client;
    this.common = common;
    this.random = random;
    this.pace = pace;
    this.working = working;
  }

  @Override
  public void run() {
    while (working.getAsBoolean()) {
      act();
      pace.await();
    }
  }

  private void act() {
    int dice = random.nextInt(100);
    if (dice < 15 && knownRevision > 0) {
      // The previously read revision is usually stale, but current often enough for the test.
      write(known, put(known.key(), Condition.modRevision(knownRevision)));
      return;
    }
    if (dice < 25) {
      List<Registers.Register> together =
          common.registers().draw(random, random.nextInt(2, MOST_TOGETHER + 1));
      if (dice < 18) {
        readTogether(together);
      } else {
        writeTogether(together);
      }
      return;
    }
    Registers.Register register = common.registers().draw(random);
    Bytes key = register.key();
    if (dice < 45) {
      write(register, put(key, dice < 30 ? Condition.ABSENT : Condition.NONE));
    } else if (dice < 50) {
      write(register, new Invocation.Delete(key, Condition.NONE));
    } else if (dice < 90) {
      read(register, new Invocation.Get(key));
    } else {
      read(register, new Invocation.StaleGet(key, lastRevision));
    }
  }

  private Invocation put(Bytes key, Condition condition) {
    return new Invocation.Put(key, Bytes.utf8(name + "." + ++writes), condition);
  }

  private void write(Registers.Register register, Invocation write) {
    StoreClient.Done done = client.write(write, common.nodes().get());
    boolean delete = write instanceof Invocation.Delete;
    count(delete ? Tally.Kind.DELETE : Tally.Kind.PUT, done);
    written(List.of(register), done);
    if (delete) {
      know(register, 0);
    }
  }

  /**
   * Puts the first key, possibly with a condition, and puts or deletes the other keys in the same
   * transaction.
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
    StoreClient.Done done = client.transact(writes, common.nodes().get());
    count(Tally.Kind.TRANSACTION, done);
    written(registers, done);
  }

  /**
   * @param registers the registers that were written; the first becomes {@link #known}
   */
  private void written(List<Registers.Register> registers, StoreClient.Done done) {
    Registers.Register register = registers.get(0);
    if (done.outcome() instanceof Response.Applied applied) {
      common.availability().acknowledged(done.endNanos());
      lastRevision = Math.max(lastRevision, applied.revision());
      know(register, applied.revision());
    } else if (done.outcome() instanceof Response.Unknown) {
      registers.forEach(common.registers()::retire);
      know(register, 0);
    } else {
      know(register, 0);
    }
  }

  private void read(Registers.Register register, Invocation read) {
    StoreClient.Done done = client.read(read, common.nodes().get());
    count(Tally.Kind.GET, done);
    seen(register, done);
  }

  private void readTogether(List<Registers.Register> registers) {
    List<Invocation> reads = new ArrayList<>();
    registers.forEach(register -> reads.add(new Invocation.Get(register.key())));
    StoreClient.Done done = client.transact(reads, common.nodes().get());
    count(Tally.Kind.TRANSACTION, done);
    seen(registers.get(0), done);
  }

  private void seen(Registers.Register register, StoreClient.Done done) {
    if (done.outcome() instanceof Response.Read result) {
      lastRevision = Math.max(lastRevision, result.storeRevision());
      know(register, result.seen().modRevision());
    }
  }

  /** Reads all keys in use at every node. */
  void readEverywhere() {
    for (Registers.Register register : common.registers().current()) {
      for (LocalNode node : common.nodes().get()) {
        count(Tally.Kind.GET, client.read(new Invocation.Get(register.key()), List.of(node)));
      }
    }
  }

  private void know(Registers.Register register, long modRevision) {
    known = register;
    knownRevision = modRevision;
  }

  private void count(Tally.Kind kind, StoreClient.Done done) {
    if (done.succeeded()) {
      common
          .tally()
          .succeeded(
              new Tally.Sample(name, kind, "", done.node(), "", done.slot(), done.micros()),
              done.endNanos());
    } else {
      common.tally().failed(kind);
    }
  }
}
