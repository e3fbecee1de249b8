package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DiskHistory;
import synod.paxos.Entry;
import synod.storage.DataDirectory;
import synod.storage.Directories;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;
import synod.storage.rocksdb.Database;
import synod.storage.rocksdb.DatabaseOptions;
import synod.storage.rocksdb.NativeLibrary;
import synod.store.backend.OrderedStore.Change;

/** A data directory whose acceptor wrote to RocksDB is taken over at the first start. */
class AcceptorDatabaseTest {
  private static final Ballot LOW = new Ballot(1, "n1", 7);
  private static final Ballot HIGH = new Ballot(2, "knoten-ä", -9);

  @TempDir Path temporary;
  private Path path;
  private final List<Entry> entries = new ArrayList<>();

  @BeforeEach
  void writeInTheFormerFormat() throws Exception {
    path = temporary.resolve("n1");
    open().close();
    Path identity = path.resolve(Identity.FILE);
    String text = Files.readString(identity).replace("synod-format=3", "synod-format=2");
    text = text.substring(0, text.indexOf("crc32c="));
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    Files.writeString(identity, text + String.format("crc32c=%08x\n", crc.getValue()));

    List<Change> changes = new ArrayList<>();
    changes.add(change("m:promised", ballot(HIGH)));
    changes.add(change("m:round", ByteBuffer.allocate(8).putLong(5)));
    changes.add(change("m:trimmed", ByteBuffer.allocate(8).putLong(3)));
    changes.add(change("m:disk:n2", ByteBuffer.allocate(16).putLong(4).putLong(-6)));
    for (long slot = 3; slot <= 50; slot++) {
      Entry entry = new Entry(slot, slot % 5 == 0 ? HIGH : LOW, new byte[100_000]);
      entries.add(entry);
      byte[] key = ByteBuffer.allocate(9).put((byte) 'e').putLong(slot).array();
      ByteBuffer ballot = ballot(entry.ballot()).flip();
      byte[] value = new byte[ballot.remaining() + entry.value().length];
      ballot.get(value, 0, ballot.remaining());
      changes.add(new Change(key, value));
    }
    NativeLibrary.load(path);
    DatabaseOptions options = new DatabaseOptions(1 << 20, 1 << 20);
    try (Database database = Database.open(path.resolve("acceptor"), options)) {
      database.write(changes);
    }
  }

  private static Change change(String key, ByteBuffer value) {
    byte[] bytes = new byte[value.position()];
    value.flip().get(bytes);
    return new Change(key.getBytes(StandardCharsets.UTF_8), bytes);
  }

  private static ByteBuffer ballot(Ballot ballot) {
    byte[] name = ballot.proposer().getBytes(StandardCharsets.UTF_8);
    ByteBuffer buffer = ByteBuffer.allocate(100).putLong(ballot.round());
    return buffer.putLong(ballot.incarnation()).putShort((short) name.length).put(name);
  }

  private DataDirectory open() {
    return DataDirectory.open(path, "synod", "n1", "f");
  }

  @Test
  void nothingIsForgotten() {
    for (int i = 0; i < 2; i++) {
      try (DataDirectory directory = open();
          AcceptorStorage log = directory.openAcceptor()) {
        assertThat(log.promised()).isEqualTo(HIGH);
        assertThat(log.round()).isEqualTo(5);
        assertThat(log.trimmedBelow()).isEqualTo(3);
        assertThat(log.lastSlot()).isEqualTo(50);
        assertThat(log.histories())
            .isEqualTo(Map.of("n2", new DiskHistory(List.of(new DiskHistory.Mark(4, -6)))));
        assertThat(log.entries(1, Integer.MAX_VALUE)).isEqualTo(entries);
      }
      assertThat(Directories.files(path, "acceptor.*")).hasSize(1);
    }
  }

  @Test
  void aDamagedOneIsRefusedAndLeftAsItIs() throws Exception {
    Path table = Directories.files(path.resolve("acceptor"), "MANIFEST.*").get(0);
    byte[] damaged = Directories.read(table);
    damaged[20] ^= 1;
    Directories.write(table, damaged);
    try (DataDirectory directory = open()) {
      assertThatThrownBy(directory::openAcceptor)
          .isInstanceOf(StorageRefusedException.class)
          .hasMessageContaining(path.toString());
    }
    assertThat(Directories.read(table)).isEqualTo(damaged);
  }
}
