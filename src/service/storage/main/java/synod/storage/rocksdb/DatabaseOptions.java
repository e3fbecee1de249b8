package synod.storage.rocksdb;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.ConcurrentTaskLimiter;
import org.rocksdb.ConcurrentTaskLimiterImpl;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteOptions;

/**
 * RocksDB options for a database that has no write-ahead log, never flushes automatically and never
 * stalls a write. The options also keep memory use low and avoid background activity when idle.
 * This object owns native resources, and must be closed after the database.
 *
 * <p>The options contain no event listener. RocksDB's threads look for its Java classes in the
 * system class loader, which lacks them in an embedded replica. A background error instead fails
 * the next write or flush, where {@link DatabaseHandle} reports any damage.
 */
final class DatabaseOptions implements AutoCloseable {
  /** The layout of RocksDB's table files. */
  private static final int TABLE_FORMAT = 7;

  /**
   * The codec for new values and for blobs. LZ4 costs little even for data that does not compress.
   * Keys and history are not compressed, because they are rewritten more often and are read at
   * every start.
   */
  private static final CompressionType VALUE_COMPRESSION = CompressionType.LZ4_COMPRESSION;

  /**
   * The Zstandard level for the last level of tables, which holds most values of a large state.
   * Unlike LZ4, Zstandard also shrinks hexadecimal and Base64 text.
   */
  private static final int ZSTD_LEVEL = 1;

  /**
   * The uncompressed size of a block of values. Larger blocks compress better, but reading one
   * value reads its whole block.
   */
  private static final long VALUE_BLOCK_BYTES = 32 << 10;

  /** The approximate size of the tables and blob files that compaction writes. */
  static final long FILE_BYTES = 16 << 20;

  /**
   * The size of the tables that one table may overlap in the next level, which bounds the time and
   * the disk space that its merge takes.
   */
  static final long MERGE_BYTES = 4 * FILE_BYTES;

  /** The number of compactions that run at once while disk space is ample. */
  static final int COMPACTIONS = 3;

  /**
   * The memtable size, which RocksDB lowers to its maximum of 64 GiB. Memory is allocated only as
   * it is used. After a flush has found the disk full, RocksDB waits until this much space is free,
   * and then flushes by itself, perhaps in the middle of a commit. The size therefore exceeds every
   * disk.
   */
  private static final long NEVER_FULL = 1L << 62;

  private static final long ARENA_BLOCK_BYTES = 256 << 10;
  private static final long CACHE_BYTES = 16 << 20;

  /**
   * The size of the cache for values in blob files: an eighth of the heap's size, up to 48 MiB. The
   * operating system caches the files too, but every read from a file verifies a CRC-32C, which
   * RocksDB's portable library computes in software at about 1 GB/s.
   */
  private static final long BLOB_CACHE_BYTES =
      Math.min(48 << 20, Runtime.getRuntime().maxMemory() / 8);

  private static final long LOG_BYTES = 1 << 20;
  private static final int LOG_FILES = 3;

  /** The manifest size limit. It is kept small because every checkpoint copies the manifest. */
  private static final long MANIFEST_BYTES = 1 << 20;

  /**
   * Maximum number of open files of a database that is only checked or copied. They come from the
   * reserve of the {@link synod.storage.file.DescriptorBudget}.
   */
  private static final int FEW_OPEN_FILES = 32;

  /**
   * Growing files are written to disk in chunks of this size. Syncing a whole file at once would
   * delay the acceptor's syncs.
   */
  private static final long WRITE_BACK_BYTES = 512 << 10;

  private static final int BLOOM_BITS = 10;

  /** The fraction of tombstones at which a table is merged soon, regardless of its size. */
  private static final double DELETIONS = 0.5;

  private final boolean compacts;
  private final Cache cache = new LRUCache(CACHE_BYTES);
  private final Cache valueCache = new LRUCache(BLOB_CACHE_BYTES / 2);
  private final BloomFilter bloom = new BloomFilter(BLOOM_BITS);
  private final TablePropertiesCollectorFactory deletions =
      TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(0, 0, DELETIONS);
  private final CompressionOptions lastLevel =
      new CompressionOptions().setLevel(ZSTD_LEVEL).setEnabled(true);
  private final ColumnFamilyOptions records;
  private final ColumnFamilyOptions values;

  final Consumer<String> onDamage;
  final SpaceReserve reserve;

  /** RocksDB begins no compaction until the {@link MergeThrottle} has looked at the disk. */
  final ConcurrentTaskLimiter compactions = new ConcurrentTaskLimiterImpl("compactions", 0);

  final DBOptions database = new DBOptions();
  final WriteOptions write = new WriteOptions().setDisableWAL(true);

  /**
   * Returns the options for a database that is in use.
   *
   * @param openFiles the number of files that it keeps open
   * @param onDamage called, on any thread, if a corrupt or missing file is found
   */
  static DatabaseOptions withCompaction(
      int openFiles, SpaceReserve reserve, Consumer<String> onDamage) {
    return new DatabaseOptions(true, openFiles, reserve, onDamage);
  }

  /** Returns the options for a database that is opened briefly, and whose files must not change. */
  static DatabaseOptions withoutCompaction(Consumer<String> onDamage) {
    return new DatabaseOptions(false, FEW_OPEN_FILES, SpaceReserve.NONE, onDamage);
  }

  private DatabaseOptions(
      boolean compacts, int openFiles, SpaceReserve reserve, Consumer<String> onDamage) {
    this.reserve = reserve;
    this.onDamage = onDamage;
    this.compacts = compacts;
    // Set every option that durability depends on explicitly, even if it matches the default.
    database
        .setParanoidChecks(true)
        .setAtomicFlush(true)
        .setAvoidFlushDuringShutdown(true)
        .setDbWriteBufferSize(0)
        .setMaxBgErrorResumeCount(0)
        // Synod prepares no transactions. With this option, a compaction that finds the disk full
        // stops all writes instead of starting an automatic recovery.
        .setAllow2pc(true);
    database
        // RocksDB would derive the preallocation size from the memtable size.
        .setAllowFAllocate(false)
        // Backups and scans read files in order, so the operating system should read ahead.
        .setAdviseRandomOnOpen(false)
        .setMaxManifestFileSize(MANIFEST_BYTES)
        .setMaxBackgroundJobs(COMPACTIONS + 1)
        .setBytesPerSync(WRITE_BACK_BYTES)
        .setMaxOpenFiles(openFiles)
        // RocksDB rounds the limit up for each shard of its cache of open files.
        .setTableCacheNumshardbits(1)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(LOG_BYTES)
        .setKeepLogFileNum(LOG_FILES)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
    records =
        family(mergingDeletions(), tables(cache))
            .setCompressionType(CompressionType.NO_COMPRESSION);
    // SpaceReclaimer switches blob files and their garbage collection on and off.
    values =
        family(withBlobCache(), tables(valueCache).setBlockSize(VALUE_BLOCK_BYTES))
            .setCompressionType(VALUE_COMPRESSION)
            .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)
            .setBottommostCompressionOptions(lastLevel)
            .setBlobCompressionType(VALUE_COMPRESSION)
            .setMinBlobSize(UnflushedValues.LARGE_BYTES)
            .setBlobFileSize(2 * FILE_BYTES)
            .setBlobGarbageCollectionForceThreshold(0);
  }

  /** The Java binding has no setter for the blob cache. */
  private static ColumnFamilyOptions withBlobCache() {
    Properties settings = new Properties();
    // Limit the number of cache shards, so that each shard can hold the largest values.
    settings.setProperty("blob_cache", "{capacity=" + BLOB_CACHE_BYTES + ";num_shard_bits=1}");
    return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(settings));
  }

  /**
   * Returns options under which a table of tombstones is merged soon, although it is too small to
   * trigger a compaction. They are not for values, where a few scattered tombstones would cause all
   * tables to be rewritten: see {@link SpaceReclaimer}.
   */
  private ColumnFamilyOptions mergingDeletions() {
    try (ColumnFamilyOptions base = new ColumnFamilyOptions();
        Options options = new Options(database, base)) {
      // Only the Options class has this setter.
      options.setTablePropertiesCollectorFactory(List.of(deletions));
      return new ColumnFamilyOptions(options);
    }
  }

  /** Adds the options that all column families share. */
  private ColumnFamilyOptions family(ColumnFamilyOptions base, BlockBasedTableConfig tables) {
    return base.setWriteBufferSize(NEVER_FULL)
        .setArenaBlockSize(ARENA_BLOCK_BYTES)
        // Disable write stalls; the Flushes class applies backpressure between commits.
        .setMaxWriteBufferNumber(8)
        .setLevel0SlowdownWritesTrigger(1 << 20)
        .setLevel0StopWritesTrigger(1 << 20)
        .setSoftPendingCompactionBytesLimit(0)
        .setHardPendingCompactionBytesLimit(0)
        .setDisableAutoCompactions(!compacts)
        .setCompactionThreadLimiter(compactions)
        .setMaxCompactionBytes(MERGE_BYTES)
        // Size the base level to match the input of one compaction, which limits write
        // amplification.
        .setMaxBytesForLevelBase(4 * FILE_BYTES)
        .setTargetFileSizeBase(FILE_BYTES)
        .setTableFormatConfig(tables);
  }

  private BlockBasedTableConfig tables(Cache blocks) {
    return new BlockBasedTableConfig()
        // A later RocksDB may default to files that the previous release of Synod cannot read.
        .setFormatVersion(TABLE_FORMAT)
        .setBlockCache(blocks)
        .setCacheIndexAndFilterBlocks(true)
        // With a two-level index, a cache miss reads one block, not a whole index and filter.
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setPartitionFilters(true)
        .setFilterPolicy(bloom);
  }

  boolean compacts() {
    return compacts;
  }

  List<ColumnFamilyDescriptor> families() {
    return List.of(
        new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, records),
        new ColumnFamilyDescriptor("values".getBytes(StandardCharsets.US_ASCII), values));
  }

  @Override
  public void close() {
    write.close();
    values.close();
    records.close();
    database.close();
    compactions.close();
    deletions.close();
    lastLevel.close();
    bloom.close();
    valueCache.close();
    cache.close();
  }
}
