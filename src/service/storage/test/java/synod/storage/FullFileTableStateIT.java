package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.model.bytes.ByteReader;
import synod.model.internal.Command;
import synod.platform.concurrent.Causes;
import synod.storage.file.TransientStorageFailure;
import synod.storage.snapshot.SnapshotStore;
import synod.store.KvStateMachine;
import synod.testsupport.Programs;

/** Tests a real process that runs out of file descriptors while its learner's state is in use. */
@Timeout(120)
class FullFileTableStateIT {
  /** The limit on open files, which is higher than the process and its storage need. */
  private static final int MOST = 400;

  private static final int ROUNDS = 10;

  @TempDir Path temporary;

  @Test
  void theStateIsSoundHoweverOftenItWasReopened() throws Exception {
    Process process = Programs.startWithOpenFiles(MOST, Writer.class, temporary.toString());
    try {
      List<String> lines = process.inputReader().lines().toList();
      // Warnings about failed merges are logged by another thread, so they can follow the verdict.
      assertThat(lines).filteredOn(line -> !line.contains(" WARN ")).last().isEqualTo("sound");
      assertThat(lines).as("it was reopened").contains("failed");
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  static final class Writer {
    private static final Deque<FileInputStream> HELD = new ArrayDeque<>();
    private static DiskStorage storage;

    /** The state machine; null after a failure. */
    private static KvStateMachine machine;

    public static void main(String[] arguments) throws Exception {
      Programs.loadPackagesOf(
          KvStateMachine.class, Command.class, ByteReader.class, Causes.class, DiskStorage.class);
      storage = DiskStorageTest.opened(Path.of(arguments[0]), "a");
      Random random = new Random(1);
      for (int round = 0; round < ROUNDS; round++) {
        leave(random.nextInt(12));
        for (int i = 0; i < 60; i++) {
          attempt(() -> step(random));
        }
        leave(MOST);
        while (!attempt(() -> LongLog.apply(machine, 5))) {
          // A background flush had failed, and only the next write reports such a failure.
        }
        requireSound();
      }
      // This write may also be the first to report a failed flush.
      attempt(storage::close);
      System.out.println("sound");
    }

    /**
     * Runs a step and, like a restarted learner, first reopens the state if the previous step
     * failed.
     */
    private static boolean attempt(Runnable step) {
      try {
        if (machine == null) {
          machine = new KvStateMachine(storage.state());
        }
        step.run();
        return true;
      } catch (TransientStorageFailure e) {
        if (machine != null) {
          System.out.println("failed");
        }
        machine = null;
        return false;
      }
    }

    private static void step(Random random) {
      SnapshotStore snapshots = storage.snapshots();
      switch (random.nextInt(40)) {
        case 0 -> snapshots.take(taken -> {}, reason -> {});
        case 2 -> snapshots.dropDeleted(new CompletableFuture<>());
        case 3 -> storage.state().flush();
        case 4, 5, 6 -> requireSound();
        default -> LongLog.apply(machine, 1 + random.nextInt(4));
      }
    }

    private static void requireSound() {
      if (!LongLog.isIntact(machine)) {
        throw new IllegalStateException("unsound at slot " + machine.applied());
      }
    }

    private static void leave(int free) throws IOException {
      if (free < MOST) {
        takeAll();
      }
      for (int i = 0; i < free && !HELD.isEmpty(); i++) {
        HELD.pop().close();
      }
    }

    private static void takeAll() {
      try {
        while (true) {
          HELD.push(new FileInputStream("/dev/null"));
        }
      } catch (IOException full) {
        // No file descriptors are left.
      }
    }
  }
}
