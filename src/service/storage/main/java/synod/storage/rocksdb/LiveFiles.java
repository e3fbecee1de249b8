package synod.storage.rocksdb;

import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDB;

/**
 * The files that hold a database's flushed writes at one moment.
 *
 * @param data the tables and blob files, which are immutable
 * @param manifestBytes the length of the manifest's part that describes these files; it is durable
 */
record LiveFiles(List<Path> data, Manifest manifest, long manifestBytes) {
  static LiveFiles of(DatabaseHandle handle) {
    // Pass false, or RocksDB would flush first.
    RocksDB.LiveFiles live = handle.call("list", () -> handle.rocks.getLiveFiles(false));
    List<String> names =
        live.files.stream().map(file -> file.substring(file.lastIndexOf('/') + 1)).toList();
    String manifest = names.stream().filter(Manifest::isName).findAny().orElseThrow();
    return new LiveFiles(
        names.stream().filter(PinnedFiles::isData).map(handle.directory::resolve).toList(),
        new Manifest(handle.directory.resolve(manifest)),
        live.manifestFileSize);
  }
}
