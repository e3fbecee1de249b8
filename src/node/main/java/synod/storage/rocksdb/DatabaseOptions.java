package synod.storage.rocksdb;

import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WALRecoveryMode;

/**
 * RocksDB options for low memory use, no activity when idle, and strict consistency checks. Owns
 * native objects, and must be closed after the database.
 */
public final class DatabaseOptions implements AutoCloseable {
  private static final long LOG_BYTES = 1 << 20;
  private static final int LOG_FILES = 3;
  private static final int OPEN_FILES = 256;

  /**
   * Number of files of the write buffer's size that RocksDB collects in level 0 before it merges
   * them.
   */
  private static final int LEVEL0_FILES = 4;

  /**
   * Growing files are written back in chunks of this size. If one sync had to write a whole file,
   * the acceptor's syncs would have to wait for it.
   */
  private static final long WRITE_BACK_BYTES = 512 << 10;

  private static final int BLOOM_BITS = 10;

  /** A table with at least this share of deletions is merged soon, however small it is. */
  private static final double DELETIONS = 0.5;

  private final Cache cache;
  private final BloomFilter bloom = new BloomFilter(BLOOM_BITS);
  private final TablePropertiesCollectorFactory deletions =
      TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(0, 0, DELETIONS);
  private final DBOptions base;
  private final ColumnFamilyOptions columns = new ColumnFamilyOptions();
  final Options options;

  /**
   * @param writeBuffer the size of a write buffer in bytes; up to three are in use while flushes
   *     lag
   * @param cacheBytes the size of the block cache, including indexes and filters
   */
  public DatabaseOptions(long writeBuffer, long cacheBytes) {
    cache = new LRUCache(cacheBytes);
    base = DBOptions.getDBOptionsFromProps(withoutSetter());
    options = new Options(base, columns);
    setSafetyOptions();
    options
        .setWriteBufferSize(writeBuffer)
        .setMaxWriteBufferNumber(3)
        // The level is as large as one merge into it, which limits write amplification. Its files
        // are small enough that many overlap nothing and can be moved without being rewritten.
        .setMaxBytesForLevelBase(LEVEL0_FILES * writeBuffer)
        .setTargetFileSizeBase(writeBuffer / 2)
        .setMaxBackgroundJobs(2)
        .setBytesPerSync(WRITE_BACK_BYTES)
        .setWalBytesPerSync(WRITE_BACK_BYTES)
        .setMaxOpenFiles(OPEN_FILES)
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setBottommostCompressionType(CompressionType.NO_COMPRESSION)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                .setFilterPolicy(bloom));
    // Tombstones are too small to trigger a merge by size, so the possibly large values that they
    // delete would stay in lower levels.
    options.setTablePropertiesCollectorFactory(List.of(deletions));
    options
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(LOG_BYTES)
        .setKeepLogFileNum(LOG_FILES)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  /**
   * Disables compaction, for a database that is opened only briefly and whose tables must not
   * change.
   */
  DatabaseOptions withoutCompaction() {
    options.setDisableAutoCompactions(true);
    return this;
  }

  /** The approximate size of the tables that a merge writes. */
  long tableBytes() {
    return options.targetFileSizeBase();
  }

  /** All options that durability depends on, also those with RocksDB's defaults. */
  private void setSafetyOptions() {
    options
        .setParanoidChecks(true)
        // WriteAheadLog checks the log's tail first, so RocksDB must not drop anything.
        .setWalRecoveryMode(WALRecoveryMode.AbsoluteConsistency)
        // Recovered data is durable once the database is open, also if it had not been synced.
        .setAvoidFlushDuringRecovery(false)
        .setManualWalFlush(false)
        .setRecycleLogFileNum(0)
        // A failed write or fsync is final.
        .setMaxBgErrorResumeCount(0);
  }

  /** Sets an option that has no setter in RocksDB's Java API: a missing closed log is an error. */
  private static Properties withoutSetter() {
    Properties properties = new Properties();
    properties.setProperty("track_and_verify_wals_in_manifest", "true");
    return properties;
  }

  @Override
  public void close() {
    options.close();
    columns.close();
    base.close();
    deletions.close();
    bloom.close();
    cache.close();
  }
}
