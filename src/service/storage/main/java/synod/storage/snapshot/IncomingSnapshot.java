package synod.storage.snapshot;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.paxos.Snapshot;
import synod.platform.concurrent.Causes;
import synod.storage.file.DirectorySwap;
import synod.storage.file.DurableFiles;
import synod.storage.file.Sha256;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.storage.rocksdb.StateStorage;

/**
 * Stores a snapshot's stream part by part, also across restarts, and installs it as the node's
 * state once it is complete and verified.
 *
 * <pre>
 * incoming/NAME/CONTENTS   the list of its files, written before any of them
 * incoming/NAME/state/     the files received so far, in the stream's order
 * </pre>
 *
 * <p>Only one snapshot is stored at a time: starting another deletes the previous one. Parts need
 * not be durable before {@link #verify}, which uses the digests to detect damage from a power
 * failure.
 *
 * <p>Not thread-safe; all calls block on the disk.
 */
public final class IncomingSnapshot implements AutoCloseable {
  /** Limit on the bytes that are written without an fsync. */
  private static final long SYNC_BYTES = 16L << 20;

  private final Path directory;
  private final Supplier<Optional<String>> clusterId;
  private final DirectorySwap swap;

  /** The snapshot being received; null until the first snapshot begins. */
  private @Nullable Snapshot snapshot;

  /** The number of contiguous bytes stored from the start of the snapshot's stream. */
  private long writtenBytes;

  /** Buffers the start of the stream until the {@link SnapshotHeader} header is complete. */
  private byte[] headerBytes = {};

  /** The snapshot's header; null until it has been received completely. */
  private @Nullable SnapshotHeader header;

  private int contentsBytes;
  private boolean verified;

  private @Nullable FileChannel open;
  private String openName = "";
  private long sinceSync;

  /**
   * @param data the data directory
   * @param clusterId supplies the id of the cluster that a snapshot must come from, or empty to
   *     accept any cluster; called when a snapshot begins
   * @param step see {@link DirectorySwap}
   */
  public IncomingSnapshot(Path data, Supplier<Optional<String>> clusterId, Consumer<String> step) {
    this.directory = data.resolve("incoming");
    this.clusterId = clusterId;
    this.swap = new DirectorySwap(data.resolve(StateStorage.DIRECTORY), step);
  }

  /**
   * Returns the number of bytes stored for a snapshot, which is the offset at which to resume.
   * Deletes any other snapshot.
   *
   * @throws SnapshotException if the stored part cannot be read
   */
  public long writtenBytes(Snapshot wanted) {
    if (!wanted.equals(snapshot)) {
      attempt("store " + wanted, () -> begin(wanted));
    }
    return writtenBytes;
  }

  private void begin(Snapshot wanted) throws IOException {
    if (!Sha256.isHex(wanted.name())) {
      throw new SnapshotException("not a snapshot's name: '" + wanted.name() + "'");
    }
    forget();
    Path wantedPath = directory.resolve(wanted.name());
    if (Files.exists(directory)) {
      try (Stream<Path> entries = Files.list(directory)) {
        for (Path other : entries.filter(entry -> !entry.equals(wantedPath)).toList()) {
          DurableFiles.deleteTree(other);
        }
      }
    }
    snapshot = wanted;
    Path file = path().resolve(Checkpoints.CONTENTS);
    if (Files.exists(file)) {
      byte[] text = Files.readAllBytes(file);
      header = accepted(SnapshotHeader.decode(text));
      contentsBytes = text.length;
      Files.createDirectories(path().resolve(Checkpoints.STATE));
      writtenBytes = contentsBytes + bytesOfFiles(header);
    }
  }

  /** Returns the number of bytes stored, up to and including the first incomplete file. */
  private long bytesOfFiles(SnapshotHeader header) throws IOException {
    long bytes = 0;
    for (SnapshotHeader.FileEntry entry : header.files()) {
      Path file = file(entry);
      long here = Files.exists(file) ? Math.min(Files.size(file), entry.bytes()) : 0;
      bytes += here;
      if (here < entry.bytes()) {
        return bytes;
      }
    }
    return bytes;
  }

  /**
   * Stores a part of the stream. Bytes that are already stored are not changed.
   *
   * @param offset at most {@link #writtenBytes}
   * @return the total number of bytes stored
   * @throws SnapshotException if the stream does not match the snapshot, comes from another cluster
   *     or has another format, or if the disk is full; the stored part is deleted
   */
  public long write(Snapshot of, long offset, byte[] bytes) {
    writtenBytes(of);
    if (offset < 0 || offset > writtenBytes || offset + bytes.length > of.bytes()) {
      throw new IllegalArgumentException(
          bytes.length
              + " bytes at "
              + offset
              + " of "
              + of
              + ", of which "
              + writtenBytes
              + " are here");
    }
    int known = (int) Math.min(bytes.length, writtenBytes - offset);
    if (known < bytes.length) {
      attempt("store " + of, () -> append(Arrays.copyOfRange(bytes, known, bytes.length)));
    }
    return writtenBytes;
  }

  private void append(byte[] bytes) throws IOException {
    byte[] rest = header == null ? appendToContents(bytes) : bytes;
    if (rest.length > 0) {
      appendToFiles(ByteBuffer.wrap(rest));
    }
  }

  /** Appends bytes to the header, and returns any bytes that follow the header's end. */
  private byte[] appendToContents(byte[] bytes) throws IOException {
    int before = headerBytes.length;
    headerBytes = Arrays.copyOf(headerBytes, before + bytes.length);
    System.arraycopy(bytes, 0, headerBytes, before, bytes.length);
    Optional<Integer> length = SnapshotHeader.length(headerBytes, headerBytes.length);
    if (length.isEmpty()) {
      writtenBytes = headerBytes.length;
      return new byte[0];
    }
    byte[] text = Arrays.copyOf(headerBytes, length.get());
    byte[] rest = Arrays.copyOfRange(headerBytes, text.length, headerBytes.length);
    header = accepted(SnapshotHeader.decode(text));
    contentsBytes = text.length;
    headerBytes = new byte[0];
    Files.createDirectories(path().resolve(Checkpoints.STATE));
    DurableFiles.replace(path().resolve(Checkpoints.CONTENTS), text);
    writtenBytes = text.length;
    return rest;
  }

  private SnapshotHeader accepted(SnapshotHeader found) {
    if (!found.snapshot().equals(snapshot)) {
      throw new SnapshotException("its header belongs to the snapshot " + found.snapshot().name());
    }
    Optional<String> expected = clusterId.get();
    if (expected.isPresent() && !expected.get().equals(found.clusterId())) {
      throw new SnapshotException(
          "it is of another cluster: found id "
              + found.clusterId()
              + ", expected "
              + expected.get());
    }
    return found;
  }

  private void appendToFiles(ByteBuffer bytes) throws IOException {
    long begin = contentsBytes;
    for (SnapshotHeader.FileEntry entry : requireNonNull(header).files()) {
      long at = writtenBytes - begin;
      if (bytes.hasRemaining() && at < entry.bytes()) {
        int length = (int) Math.min(bytes.remaining(), entry.bytes() - at);
        write(entry, bytes.slice(bytes.position(), length), at);
        bytes.position(bytes.position() + length);
        writtenBytes += length;
      }
      begin += entry.bytes();
    }
  }

  private void write(SnapshotHeader.FileEntry entry, ByteBuffer bytes, long at) throws IOException {
    if (open == null || !openName.equals(entry.name())) {
      closeFile();
      open = FileChannel.open(file(entry), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      openName = entry.name();
    }
    sinceSync += bytes.remaining();
    while (bytes.hasRemaining()) {
      open.write(bytes, at + bytes.position());
    }
    if (sinceSync >= SYNC_BYTES) {
      open.force(false);
      sinceSync = 0;
    }
  }

  private void closeFile() throws IOException {
    if (open != null) {
      open.force(true);
      open.close();
      open = null;
    }
    openName = "";
    sinceSync = 0;
  }

  /**
   * Verifies the files and their contents, as {@link SnapshotCheck} describes. On return the
   * snapshot is durable and may be installed. Reads the whole snapshot; the current state may be in
   * use meanwhile.
   *
   * @throws SnapshotException naming the corrupt file; the snapshot is then deleted
   * @throws IllegalStateException if the snapshot is incomplete
   */
  public void verify(Snapshot whole) {
    if (writtenBytes(whole) < whole.bytes()) {
      throw new IllegalStateException(
          whole + " is incomplete: " + writtenBytes + " of " + whole.bytes());
    }
    if (!verified) {
      attempt("use " + whole, this::verify);
    }
  }

  private void verify() throws IOException {
    closeFile();
    if (header == null) {
      throw new SnapshotException("the snapshot's contents have no end");
    }
    Path state = path().resolve(Checkpoints.STATE);
    SnapshotCheck.verify(header, state);
    DurableFiles.syncDirectory(state);
    verified = true;
  }

  /**
   * Installs a verified snapshot as the node's state. The caller must close the state first and
   * reopen it afterwards, even if this method fails: {@link synod.storage.DataDirectory#openState}
   * completes an interrupted installation. A crash leaves either the old or the new state.
   *
   * @throws StorageFailure if the disk fails
   * @throws TransientStorageFailure if a file cannot be opened
   * @throws IllegalStateException if the snapshot has not been verified
   */
  public void install(Snapshot whole) {
    if (!whole.equals(snapshot) || !verified) {
      throw new IllegalStateException(whole + " wasn't verified");
    }
    try {
      swap.replace(path().resolve(Checkpoints.STATE));
      discard();
    } catch (IOException e) {
      throw TransientStorageFailure.or("cannot install " + whole, e);
    }
  }

  /**
   * Deletes the stored snapshot, even that of an earlier process, unless it is ahead of the state.
   *
   * @return the snapshot that remains stored
   */
  public Optional<Snapshot> discardUpTo(long applied) {
    Optional<Snapshot> ahead =
        Optional.ofNullable(snapshot)
            .or(this::leftOnDisk)
            .filter(stored -> stored.slot() > applied);
    if (ahead.isEmpty()) {
      discard();
    }
    return ahead;
  }

  /** Returns the snapshot that an earlier process was fetching, if it can be resumed. */
  private Optional<Snapshot> leftOnDisk() {
    try (Stream<Path> entries = Files.list(directory)) {
      Optional<Path> left = entries.findFirst();
      if (left.isEmpty()) {
        return Optional.empty();
      }
      byte[] header = Files.readAllBytes(left.get().resolve(Checkpoints.CONTENTS));
      return Optional.of(SnapshotHeader.decode(header).snapshot());
    } catch (NoSuchFileException | SnapshotException e) {
      return Optional.empty(); // Nothing can be resumed without an intact header.
    } catch (IOException e) {
      throw TransientStorageFailure.or("cannot read the incoming snapshot in " + directory, e);
    }
  }

  /** Deletes the stored part of a snapshot. */
  public void discard() {
    try {
      Path path = snapshot == null ? directory : path();
      forget();
      DurableFiles.deleteTree(path);
    } catch (IOException e) {
      throw TransientStorageFailure.or("cannot delete the incoming snapshot in " + directory, e);
    }
  }

  private void forget() throws IOException {
    closeFile();
    snapshot = null;
    writtenBytes = 0;
    headerBytes = new byte[0];
    header = null;
    contentsBytes = 0;
    verified = false;
  }

  private interface Work {
    void run() throws IOException;
  }

  /** Discards the snapshot if the work fails. */
  private void attempt(String what, Work work) {
    try {
      work.run();
    } catch (IOException | SnapshotException e) {
      SnapshotException failure =
          new SnapshotException("cannot " + what + ": " + Causes.message(e), e);
      try {
        discard();
      } catch (StorageFailure | TransientStorageFailure second) {
        failure.addSuppressed(second);
      }
      throw failure;
    }
  }

  private Path path() {
    return directory.resolve(requireNonNull(snapshot).name());
  }

  private Path file(SnapshotHeader.FileEntry entry) {
    return path().resolve(Checkpoints.STATE).resolve(entry.name());
  }

  /** Closes the open file, keeping the received data for the next start. */
  @Override
  public void close() {
    try {
      closeFile();
    } catch (IOException e) {
      throw new StorageFailure("cannot close the incoming snapshot in " + directory, e);
    }
  }
}
