package synod.torture;

import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.Invocation.Condition;
import synod.checker.history.Response;
import synod.cli.http.HttpNode;
import synod.teaching.workload.Availability;
import synod.teaching.workload.OperationPacer;
import synod.teaching.workload.StoreClient;

/**
 * A client that accesses the shared keys through all nodes. It performs linearizable and stale
 * reads, puts, compare-and-set operations and deletes.
 */
public final class TortureClient {

  private final StoreClient client;
  private final Supplier<List<? extends HttpNode>> nodes;
  private final Availability availability;
  private final Registers keys;
  private final Random random;
  private long writes;
  private long lastRevision;

  /** The register that this client used most recently and whose revision it knows. */
  private Registers.Register known = new Registers.Register(0, -1);

  private long knownRevision;

  /**
   * @param nodes supplies the nodes that store keys, for each operation
   */
  public TortureClient(
      StoreClient client,
      Supplier<List<? extends HttpNode>> nodes,
      Availability availability,
      Registers keys,
      Random random) {

    this.client = client;
    this.nodes = nodes;
    this.availability = availability;
    this.keys = keys;
    this.random = random;
  }

  public void run(OperationPacer pace, BooleanSupplier working) {
    while (working.getAsBoolean()) {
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
    Registers.Register register = keys.draw(random);
    Bytes key = register.key();
    if (dice < 40) {
      write(register, put(key, dice < 20 ? Condition.ABSENT : Condition.NONE));
    } else if (dice < 47) {
      write(register, new Invocation.Delete(key, Condition.NONE));
    } else if (dice < 90) {
      seen(register, client.read(new Invocation.Get(key), nodes.get()));
    } else {
      seen(register, client.read(new Invocation.StaleGet(key, lastRevision), nodes.get()));
    }
  }

  private Invocation put(Bytes key, Condition condition) {
    return new Invocation.Put(key, Bytes.utf8(client.name() + "." + ++writes), condition);
  }

  private void write(Registers.Register register, Invocation write) {
    StoreClient.Done done = client.write(write, nodes.get());
    know(register, 0);
    if (done.outcome() instanceof Response.Applied applied) {
      lastRevision = Math.max(lastRevision, applied.revision());
      if (write instanceof Invocation.Put) {
        // A delete also succeeds while full disks make the cluster refuse puts.
        availability.acknowledged(done.endNanos());
        know(register, applied.revision());
      }
    } else if (done.outcome() instanceof Response.Unknown) {
      keys.retire(register);
    }
  }

  private void seen(Registers.Register register, StoreClient.Done done) {
    if (done.outcome() instanceof Response.Read result) {
      lastRevision = Math.max(lastRevision, result.storeRevision());
      know(register, result.seen().modRevision());
    }
  }

  /** Reads every key that is in use from every node. */
  public void readEverywhere() {
    keys.current().forEach(register -> client.readEverywhere(register.key(), nodes.get()));
  }

  private void know(Registers.Register register, long modRevision) {
    known = register;
    knownRevision = modRevision;
  }
}
