package synod.admin.backup;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.Store;
import synod.access.memory.MemoryBudget;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.access.read.ViewLostException;
import synod.access.serving.SharedResources;
import synod.model.internal.AccessControl;
import synod.storage.backup.BackupWriter;

/**
 * Streams backups to the clients of one API. Each backup is read from a single view of the store,
 * and only as fast as the client receives it. Confined to the event loop.
 */
public final class Backups {
  /** Maximum number of concurrent backups. Each one sorts keys in memory. */
  static final int MAX_CONCURRENT = 2;

  /**
   * Maximum time for which a backup may hold its read view. The limit is much higher than for other
   * responses, because a backup can be very large.
   */
  private static final Duration MAX_AGE = Duration.ofHours(6);

  /**
   * Maximum time for which a client may read nothing, for example while its upload is retried. A
   * stalled client counts against {@link #MAX_CONCURRENT} for this long.
   */
  public static final Duration MAX_PAUSE = Duration.ofMinutes(5);

  private final SharedResources resources;
  private int running;

  /**
   * A part of a backup.
   *
   * @param remainingBytes the length of all later parts
   */
  public record Part(byte[] bytes, long remainingBytes) {}

  public Backups(SharedResources resources) {
    this.resources = resources;
  }

  /**
   * Sends a backup of this node's replica.
   *
   * @param minSlot the slot that the backup must contain
   * @param isSalvage see {@link SliceSink#isSalvage}
   * @param permission checks the client against the users and roles in the backup
   * @param convert creates a slice from a part; called on a reader thread
   * @return a stage like that of {@link Store#scan}
   */
  public <T> CompletionStage<Void> send(
      long minSlot,
      boolean isSalvage,
      Function<AccessControl, AccessControl.Verdict> permission,
      Function<Part, T> convert,
      SliceSink<T> sink) {
    if (running == MAX_CONCURRENT) {
      return CompletableFuture.failedFuture(
          new ViewLostException(
              "this node is already sending " + running + " backups; try again later"));
    }
    running++;
    long heap = resources.nodeApi().config().admission().heap();
    String cluster = requireNonNullElse(resources.nodeApi().monitor().summary().clusterId(), "");
    return resources
        .store()
        .scan(
            minSlot,
            permission,
            view -> new Parts<>(new BackupWriter(view, cluster, heap), convert),
            new LongRunning<>(sink, isSalvage))
        .whenComplete((sent, failure) -> running--);
  }

  private static final class Parts<T> implements Slices<T> {
    private final BackupWriter writer;
    private final Function<Part, T> convert;
    private long sent;

    Parts(BackupWriter writer, Function<Part, T> convert) {
      this.writer = writer;
      this.convert = convert;
    }

    @Override
    public long plan() {
      // A part is copied once more when it is encoded for the connection.
      return writer.measure() ? 2L * writer.plan(TARGET_BYTES) : UNPLANNED;
    }

    @Override
    public boolean isLast() {
      return writer.isLast();
    }

    @Override
    public T read() {
      byte[] bytes = writer.read();
      sent += bytes.length;
      return convert.apply(new Part(bytes, writer.fileBytes() - sent));
    }
  }

  private record LongRunning<T>(SliceSink<T> sink, boolean isSalvage) implements SliceSink<T> {
    @Override
    public CompletionStage<Void> accept(
        T slice, MemoryBudget.@Nullable Reservation memory, boolean isLast) {
      if (memory != null) {
        memory.evictLast();
      }
      return sink.accept(slice, memory, isLast);
    }

    @Override
    public boolean isClosed() {
      return sink.isClosed();
    }

    @Override
    public String client() {
      return sink.client();
    }

    @Override
    public boolean isStalledFor(Duration time) {
      return sink.isStalledFor(time);
    }

    @Override
    public Duration maxPause(boolean isContended) {
      return MAX_PAUSE;
    }

    @Override
    public Duration maxAge() {
      return MAX_AGE;
    }
  }
}
