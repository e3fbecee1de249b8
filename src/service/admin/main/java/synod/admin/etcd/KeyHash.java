package synod.admin.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import synod.access.read.Slices;
import synod.api.etcd.kv.FoundRange;
import synod.etcd.messages.HashKVResponse;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.MvccView;
import synod.store.mvcc.ResumableIterator;

/**
 * Hashes the keys of a range in several steps. Each step produces a response with the hash of all
 * keys processed so far.
 */
final class KeyHash implements Slices<HashKVResponse> {
  private final MvccView keys;
  private final ResumableIterator<KeyVersion> versions;
  private final HashKVResponse.Builder response;
  private final List<KeyVersion> planned = new ArrayList<>();
  private final CRC32C hash = new CRC32C();
  private long bytes;

  KeyHash(FoundRange range, HashKVResponse.Builder response) {
    keys = range.keys();
    versions = range.scan().iterator();
    this.response = response;
    // Without this seed an empty store would hash to 0, which clients treat as no hash.
    hash.update(1);
  }

  @Override
  public long plan() {
    while (versions.isReady()
        && bytes < TARGET_BYTES
        && planned.size() < MAX_ENTRIES
        && versions.hasNext()) {
      KeyVersion version = versions.next();
      planned.add(version);
      bytes += version.valueBytes();
    }
    return versions.isReady() ? bytes : UNPLANNED;
  }

  @Override
  public boolean isLast() {
    return !versions.hasNext();
  }

  @Override
  public HashKVResponse read() {
    planned.forEach(this::add);
    planned.clear();
    bytes = 0;
    return response.setHash((int) hash.getValue()).build();
  }

  private void add(KeyVersion version) {
    for (byte[] part : List.of(version.key(), keys.value(version))) {
      for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
        hash.update(part.length >> shift);
      }
      hash.update(part);
    }
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      hash.update((int) (version.modRevision() >> shift));
    }
  }
}
