/** The learner's state in RocksDB. */
package synod.storage.rocksdb;
