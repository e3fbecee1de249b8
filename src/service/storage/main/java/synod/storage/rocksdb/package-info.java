/**
 * The learner's state in RocksDB.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage.rocksdb;
