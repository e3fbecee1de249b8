package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.model.internal.AccessControl;
import synod.storage.backup.BoltWriter.Entry;
import synod.storage.backup.BoltWriter.Extent;
import synod.storage.file.Sha256;
import synod.storage.snapshot.SnapshotException;

/** Tests which snapshots of newer versions of etcd are accepted. */
class SchemaCheckTest {
  private static final byte[] REVISION = EtcdSchema.revision(2, 0, false);

  private final Map<String, SortedMap<byte[], byte[]>> buckets = new TreeMap<>();

  @TempDir private Path directory;

  /** Stores a record with every known field in each of etcd's buckets. */
  @BeforeEach
  void fill() {
    put("key", REVISION, "0a016b 1002 1802 2001 2a0176 3007");
    put("lease", EtcdSchema.number(7), "0807 103c 181e");
    put("auth", text("authEnabled"), "00");
    put("auth", text("authRevision"), "0000000000000003");
    put("authUsers", text("u"), "0a0175 1200 1a0172 22020801");
    put("authRoles", text("r"), "0a0172 1208 0802 120161 1a0162");
    for (String name : "confState consistent_index term".split(" ")) {
      put("meta", text(name), "00");
    }
    for (String name : "alarm cluster members members_removed".split(" ")) {
      put(name, text("anything"), "00");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.6.0", "3.7.0", "3.8.0", "3.12.0"})
  void aKnownSchemaIsAcceptedFromEveryEtcd3(String version) throws IOException {
    buckets.put("unused", new TreeMap<>());

    assertThat(verify(version))
        .hasToString("revision 2 (key versions: 1, leases: 1, users: 1, roles: 1)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          quotas    | a           | 00                     | its bucket quotas
          meta      | compression | 01                     | record compression in its bucket meta
          auth      | authMode    | 01                     | record authMode in its bucket auth
          key       |             | 0a016b100218022001 3801 | field 7 of a record in its bucket key
          lease     | 12345678    | 0807 103c 2001         | field 4 of a record in its bucket lease
          authUsers | u           | 0a0175 2801            | field 5 of a record in its bucket authUsers
          authUsers | u           | 0a0175 22021001        | field 2 of a record in its bucket authUsers
          authRoles | r           | 0a0172 1801            | field 3 of a record in its bucket authRoles
          authRoles | r           | 0a0172 1205 120161 2001 | field 4 of a record in its bucket authRoles
          """)
  void anythingUnknownFromANewerEtcdIsRefusedByName(
      String bucket, String key, String value, String unknown) {
    put(bucket, key == null ? REVISION : text(key), value);

    assertThatThrownBy(() -> verify("3.8.0"))
        .isInstanceOf(SnapshotException.class)
        .hasMessageContainingAll("etcd 3.8.0", unknown, "downgrade etcd");
  }

  @Test
  void anotherMajorVersionIsRefused() {
    assertThatThrownBy(() -> verify("4.0.0")).hasMessageContainingAll("etcd 4.0.0", "its format");
  }

  private void put(String bucket, byte[] key, String hex) {
    buckets
        .computeIfAbsent(bucket, name -> new TreeMap<>(Arrays::compareUnsigned))
        .put(key, HexFormat.of().parseHex(hex.replace(" ", "")));
  }

  private static byte[] text(String text) {
    return text.getBytes(UTF_8);
  }

  private BackupFile verify(String version) throws IOException {
    buckets.get("meta").put(text("storageVersion"), text(version));
    SortedMap<String, Supplier<Entry>> entries = new TreeMap<>();
    buckets.forEach(
        (name, records) -> {
          ArrayDeque<Entry> left = new ArrayDeque<>();
          records.forEach((key, value) -> left.add(Entry.of(key, value)));
          entries.put(name, left::poll);
        });
    BoltWriter writer = new BoltWriter(entries);
    ByteArrayOutputStream pages = new ByteArrayOutputStream();
    for (Extent extent = writer.next(); extent != null; extent = writer.next()) {
      ByteBuffer content = ByteBuffer.allocate(extent.bytes());
      extent.content().accept(content);
      pages.writeBytes(content.array());
    }
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes(writer.head());
    pages.writeTo(file);
    file.writeBytes(Sha256.digest().digest(file.toByteArray()));
    return BackupFile.verify(Files.write(directory.resolve("snapshot"), file.toByteArray()));
  }

  @Test
  void aUserWithAnEmptyPasswordIsNotImportedAsOneWithNoPassword() {
    EtcdAccess read = new EtcdAccess();
    read.readUser(text("u"), HexFormat.of().parseHex("0a0175"), Map.of());
    read.readUser(text("v"), HexFormat.of().parseHex("0a017622020801"), Map.of());

    assertThat(read.toAccess().users().values())
        .extracting(AccessControl.User::passwordHash)
        .containsExactly(AccessControl.DUMMY_HASH, "");
  }

  @Test
  void aFieldOfTheWrongTypeIsDamageInsteadOfAnAbsentField() {
    byte[] keyAsNumber = {1 << 3, 7};
    assertThatThrownBy(() -> EtcdSchema.change(EtcdSchema.revision(2, 0, false), keyAsNumber))
        .hasMessageContaining("a record is malformed");
  }
}
