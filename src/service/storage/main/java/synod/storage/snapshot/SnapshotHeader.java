package synod.storage.snapshot;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import synod.model.internal.FeatureLevel;
import synod.paxos.Snapshot;
import synod.storage.file.Identity;
import synod.storage.file.Sha256;

/**
 * The header of a snapshot, which describes the snapshot and lists its files. A snapshot's stream
 * consists of this header followed by the bytes of the files in the listed order. For example:
 *
 * <pre>
 * synod-snapshot=1
 * cluster=lab
 * cluster-id=4f0c...
 * state-format=7
 * log-version=1
 * slot=1234
 * revision=987
 * file=000012.sst 67108864 e3069283
 * ...
 * sha256=(of all lines above)
 * </pre>
 *
 * @param cluster the name of the snapshot's cluster
 * @param clusterId the id of that cluster
 * @param stateFormat the layout of the files' content: {@link Identity#FORMAT}
 * @param logVersion the cluster's {@link FeatureLevel}
 * @param slot the last slot applied
 * @param revision the store's revision
 * @param files the files of a closed state database; all are nonempty and have unique, plain names
 */
record SnapshotHeader(
    String cluster,
    String clusterId,
    int stateFormat,
    int logVersion,
    long slot,
    long revision,
    List<FileEntry> files) {
  /** The format version of the stream and of its header. */
  static final int FORMAT = 1;

  /**
   * Maximum size of the encoded header, enforced by readers and writers. It allows about 30,000
   * files.
   */
  static final int MAX_BYTES = 1 << 20;

  private static final String HEADER = "synod-snapshot=";
  private static final String DIGEST = "sha256=";
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  /** One file: its name, its length in bytes and its {@link FileChecksum}. */
  record FileEntry(String name, long bytes, String checksum) {}

  /**
   * Encodes the header text with which the stream begins.
   *
   * @throws SnapshotException if there are more files than can be listed
   */
  byte[] encode() {
    StringBuilder text =
        new StringBuilder(HEADER + FORMAT + "\n")
            .append("cluster=" + cluster + "\n")
            .append("cluster-id=" + clusterId + "\n")
            .append("state-format=" + stateFormat + "\n")
            .append("log-version=" + logVersion + "\n")
            .append("slot=" + slot + "\n")
            .append("revision=" + revision + "\n");
    for (FileEntry file : files) {
      text.append("file=" + file.name + " " + file.bytes + " " + file.checksum + "\n");
    }
    text.append(DIGEST + Sha256.of(bytes(text.toString())) + "\n");
    byte[] encoded = bytes(text.toString());
    if (encoded.length >= MAX_BYTES) {
      throw new SnapshotException(
          "the state is too large for a snapshot, which nobody could read: it has "
              + files.size()
              + " files, expected about 30000 at most. Delete what isn't needed");
    }
    return encoded;
  }

  /** Returns the snapshot that this header describes. */
  Snapshot snapshot() {
    byte[] text = encode();
    long bytes = text.length;
    for (FileEntry file : files) {
      bytes += file.bytes;
    }
    return new Snapshot(slot, digestLine(text), bytes);
  }

  private static String digestLine(byte[] text) {
    int end = text.length - 1;
    return new String(text, end - 64, 64, StandardCharsets.US_ASCII);
  }

  /**
   * Returns the length of the header at the start of a stream; empty if the header is incomplete.
   *
   * @throws SnapshotException if the bytes are not the start of a snapshot, or the snapshot has an
   *     unsupported format
   */
  static Optional<Integer> length(byte[] headerBytes, int bytes) {
    String text =
        new String(headerBytes, 0, Math.min(bytes, MAX_BYTES), StandardCharsets.ISO_8859_1);
    String known = text.substring(0, Math.min(text.length(), HEADER.length()));
    if (!HEADER.startsWith(known)) {
      throw new SnapshotException("this is no snapshot: it doesn't begin with " + HEADER);
    }
    int endOfFirst = text.indexOf('\n');
    if (endOfFirst >= 0) {
      requireFormat(text.substring(HEADER.length(), endOfFirst));
    }
    int digest = text.indexOf("\n" + DIGEST);
    int end = digest < 0 ? -1 : text.indexOf('\n', digest + 1);
    if (end < 0 && (bytes >= MAX_BYTES || (endOfFirst < 0 && bytes > 64))) {
      throw new SnapshotException("this is no snapshot: the list of its files has no end");
    }
    return end < 0 ? Optional.empty() : Optional.of(end + 1);
  }

  private static void requireFormat(String format) {
    if (!format.equals(String.valueOf(FORMAT))) {
      throw new SnapshotException(
          "the snapshot has format "
              + format
              + ", written by another version of this program; expected "
              + FORMAT);
    }
  }

  /**
   * Decodes a header, which must not be followed by other bytes.
   *
   * @throws SnapshotException if the header is corrupt, or the files have an unsupported format
   */
  static SnapshotHeader decode(byte[] text) {
    if (length(text, text.length).orElse(-1) != text.length) {
      throw damaged("they are cut off");
    }
    String lines = new String(text, StandardCharsets.UTF_8);
    int digest = lines.lastIndexOf("\n" + DIGEST) + 1;
    String found = lines.substring(digest + DIGEST.length(), lines.length() - 1);
    if (!Sha256.of(bytes(lines.substring(0, digest))).equals(found)) {
      throw damaged("their digest is wrong");
    }
    Lines from = new Lines(lines.substring(0, digest).split("\n"));
    from.take(HEADER);
    String cluster = from.take("cluster=");
    String clusterId = from.take("cluster-id=");
    long stateFormat = from.number("state-format=");
    if (stateFormat != Identity.FORMAT) {
      throw new SnapshotException(
          "the snapshot's state has " + Identity.describeUnsupported(stateFormat));
    }
    long logVersion = from.number("log-version=");
    if (logVersion > FeatureLevel.LATEST) {
      throw new SnapshotException(
          "the snapshot is of a cluster at feature level "
              + logVersion
              + "; this program knows levels up to "
              + FeatureLevel.LATEST);
    }
    return new SnapshotHeader(
        cluster,
        clusterId,
        Identity.FORMAT,
        (int) logVersion,
        from.number("slot="),
        from.number("revision="),
        from.files());
  }

  private static SnapshotException damaged(String how) {
    return new SnapshotException("the snapshot's contents are damaged: " + how);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** The header lines that have not been parsed yet. */
  private static final class Lines {
    private final String[] lines;
    private int next;

    Lines(String[] lines) {
      this.lines = lines;
    }

    String take(String label) {
      if (next == lines.length || !lines[next].startsWith(label)) {
        throw damaged("expected " + label + " in line " + (next + 1));
      }
      return lines[next++].substring(label.length());
    }

    long number(String label) {
      return number(label, take(label));
    }

    private static long number(String label, String text) {
      if (!NUMBER.matcher(text).matches()) {
        throw damaged(label + " isn't a number: " + text);
      }
      return Long.parseLong(text);
    }

    List<FileEntry> files() {
      List<FileEntry> files = new ArrayList<>();
      Set<String> names = new HashSet<>();
      long total = 0;
      while (next < lines.length) {
        String[] fields = take("file=").split(" ", -1);
        if (fields.length != 3
            || !NAME.matcher(fields[0]).matches()
            || !FileChecksum.isWellFormed(fields[2])
            || !names.add(fields[0])) {
          throw damaged("line " + next + " names no file that may be written");
        }
        long bytes = number("file=", fields[1]);
        if (bytes == 0) {
          throw damaged("line " + next + " names an empty file");
        }
        total += bytes;
        if (total > Long.MAX_VALUE / 2) {
          throw damaged("the files up to line " + next + " are larger than any disk");
        }
        files.add(new FileEntry(fields[0], bytes, fields[2]));
      }
      return files;
    }
  }
}
