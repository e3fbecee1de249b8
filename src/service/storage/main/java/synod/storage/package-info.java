/**
 * Stable storage: a node's data directory, the acceptor's log and the learner's key-value state on
 * RocksDB.
 *
 * <p>All classes here follow three rules. A method that promises durability returns only after
 * fsync. A failed write is final and is never retried. A directory that belongs to another node, is
 * damaged or has lost acknowledged writes is refused when it is opened ({@link
 * synod.storage.file.StorageRefusedException}), and is never repaired by guessing.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage;
