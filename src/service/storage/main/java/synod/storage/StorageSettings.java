package synod.storage;

import java.nio.file.Path;
import java.util.Optional;
import synod.storage.file.DescriptorBudget;

/**
 * The part of a node's configuration that its storage needs. {@code application.conf} explains the
 * settings.
 *
 * @param nodeName the member that owns the data directory
 * @param libraryDirectory where RocksDB's native library is unpacked; empty for the default
 * @param snapshotAfterBytes the size of the log entries between two snapshots
 * @param snapshotFetchRate the bytes per second at which a snapshot is fetched
 * @param lowSpaceBytes the free space that the node keeps for elections and the values in flight
 * @param bufferBytes see {@link synod.paxos.PaxosSettings#bufferBytes}
 */
public record StorageSettings(
    Path dataDirectory,
    String clusterName,
    String nodeName,
    Optional<Path> libraryDirectory,
    long snapshotAfterBytes,
    long snapshotFetchRate,
    long lowSpaceBytes,
    int bufferBytes,
    DescriptorBudget descriptors) {}
