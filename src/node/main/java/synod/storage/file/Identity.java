package synod.storage.file;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.paxos.Invariant;
import synod.paxos.acceptor.Formation;
import synod.paxos.acceptor.Formation.Standing;

/**
 * The file that records which node and cluster a data directory belongs to, and the node's {@link
 * Standing} in the cluster. Every change is atomic and is durable on return. Thread-safe.
 */
public final class Identity {
  /**
   * The format version of the data directory and of everything stored in it. Earlier versions were
   * used by unreleased builds, whose data cannot be read.
   */
  public static final int FORMAT = 7;

  public static final String FILE = "identity";
  private static final String HEADER = "synod-format";
  private static final Pattern FORMAT_LINE = Pattern.compile(HEADER + "=([0-9]{1,9})\n");

  private final Path file;
  private final String cluster;
  private final String node;

  /** See {@link Formation.Report#founders}. */
  private String founders;

  private Standing standing;

  /** The cluster's id; empty until the node knows it. Invariant: once set, it never changes. */
  private String clusterId;

  /** The name of the snapshot that the node was restored from; empty if it started without data. */
  private final String restoredFrom;

  private String disk;

  private Identity(Path file, String cluster, String node, Formation.Report status, String disk) {
    this.file = file;
    this.cluster = cluster;
    this.node = node;
    this.standing = status.standing();
    this.clusterId = Objects.requireNonNullElse(status.clusterId(), "");
    this.restoredFrom = status.restoredFrom();
    this.founders = status.founders();
    this.disk = disk;
  }

  private static String newDisk() {
    return HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }

  /** Writes the identity file of a new data directory. */
  public static Identity create(Path directory, String cluster, String node) {
    return create(directory, cluster, node, new Formation.Report(Standing.UNFORMED, null));
  }

  /** Writes an identity file with a new disk ID, replacing any existing file. */
  public static Identity create(
      Path directory, String cluster, String node, Formation.Report status) {
    requireOneLine(cluster);
    requireOneLine(node);
    Identity identity = new Identity(directory.resolve(FILE), cluster, node, status, newDisk());
    try {
      identity.save();
    } catch (IOException e) {
      throw new StorageRefusedException(
          "data directory " + directory + " can't be written to: " + e, e);
    }
    return identity;
  }

  /**
   * Reads a directory's identity and checks that it belongs to this node.
   *
   * @throws StorageRefusedException if the file is corrupt, has another format, or belongs to
   *     another node or cluster
   */
  public static Identity read(Path directory, String cluster, String node) {
    Path file = directory.resolve(FILE);
    Map<String, String> fields = fields(directory, file);
    expect(directory, "cluster", fields.getOrDefault("cluster", "(none)"), cluster);
    expect(directory, "node", fields.getOrDefault("node", "(none)"), node);
    try {
      Standing standing = Standing.ofCode(fields.getOrDefault("standing", "(none)"));
      Formation.Report status =
          new Formation.Report(
              standing,
              fields.get("cluster-id"),
              fields.getOrDefault("restored-from", ""),
              fields.getOrDefault("founders", ""));
      return new Identity(file, cluster, node, status, requireNonNull(fields.get("disk")));
    } catch (IllegalArgumentException e) {
      throw damaged(directory, "its standing is unknown: " + fields.get("standing"));
    }
  }

  /**
   * Returns the ID of the cluster that a directory belongs to; empty if its node has not joined.
   *
   * @throws StorageRefusedException if the file is corrupt or has another format
   */
  public static Optional<String> clusterIdIn(Path directory) {
    return Optional.ofNullable(fields(directory, directory.resolve(FILE)).get("cluster-id"));
  }

  private static Map<String, String> fields(Path directory, Path file) {
    String text;
    try {
      text = Files.readString(file);
    } catch (CharacterCodingException e) {
      throw damaged(directory, "it is not text");
    } catch (IOException e) {
      throw new StorageRefusedException(
          "data directory " + directory + ": its identity file can't be read: " + e, e);
    }
    int end = text.lastIndexOf("crc32c=");
    Map<String, String> fields = new LinkedHashMap<>();
    for (String line : text.split("\n")) {
      int equals = line.indexOf('=');
      if (equals > 0) {
        fields.put(line.substring(0, equals), line.substring(equals + 1));
      }
    }
    // Check the format first, because another format may compute the checksum differently.
    requireSupportedFormat(directory, text);
    if (end < 0 || !text.substring(end).equals(checksumLine(text.substring(0, end)))) {
      throw damaged(directory, "its checksum is wrong or missing");
    }
    return fields;
  }

  /**
   * Refuses a directory whose identity file names another format. Only reads, so that it can be
   * called before the directory is locked or modified. A missing or damaged file is left for {@link
   * #read} to report.
   *
   * @throws StorageRefusedException if the directory has another format
   */
  public static void requireSupportedFormat(Path directory) {
    try {
      requireSupportedFormat(directory, Files.readString(directory.resolve(FILE)));
    } catch (IOException e) {
      // Without a readable identity file there is no format to check.
    }
  }

  private static void requireSupportedFormat(Path directory, String text) {
    Matcher header = FORMAT_LINE.matcher(text);
    int found = header.lookingAt() ? Integer.parseInt(header.group(1)) : FORMAT;
    if (found != FORMAT) {
      throw new StorageRefusedException(
          "data directory "
              + directory
              + " has "
              + describeUnsupported(found)
              + ". The directory was not modified");
    }
  }

  /** Explains why data in a format other than {@link #FORMAT} cannot be used, and what to do. */
  public static String describeUnsupported(long format) {
    return "format "
        + format
        + ", but this program reads only format "
        + FORMAT
        + (format < FORMAT
            ? ": export the keys with the build that wrote them, and import them into a new cluster"
            : ": run a newer program");
  }

  private static void expect(Path directory, String what, String found, String expected) {
    if (!expected.equals(found)) {
      throw new StorageRefusedException(
          "data directory "
              + directory
              + " belongs to another "
              + what
              + ": found "
              + found
              + ", expected "
              + expected);
    }
  }

  private static StorageRefusedException damaged(Path directory, String how) {
    return StorageRefusedException.damage(
        "data directory "
            + directory
            + ": the identity file is damaged ("
            + how
            + "); expected it as this program wrote it");
  }

  private static String checksumLine(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return String.format(Locale.ROOT, "crc32c=%08x%n", crc.getValue()).replace("\r", "");
  }

  private static void requireOneLine(String value) {
    if (value.isEmpty() || value.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("not one line of text: '" + value + "'");
    }
  }

  public String cluster() {
    return cluster;
  }

  public String node() {
    return node;
  }

  public synchronized Standing standing() {
    return standing;
  }

  /** The id shared by all nodes of a cluster that has formed; empty until this node knows it. */
  public synchronized Optional<String> clusterId() {
    return clusterId.isEmpty() ? Optional.empty() : Optional.of(clusterId);
  }

  /**
   * The name of the snapshot that this node was restored from; empty if it started without data.
   */
  public String restoredFrom() {
    return restoredFrom;
  }

  /**
   * The random id of the acceptor's disk. It changes whenever the disk has lost data that other
   * nodes rely on.
   */
  public synchronized String disk() {
    return disk;
  }

  /** The node's status in its cluster. */
  public synchronized Formation.Report status() {
    return new Formation.Report(standing, clusterId().orElse(null), restoredFrom, founders);
  }

  private boolean mayFollow(Standing next) {
    return switch (standing) {
      case UNFORMED -> true;
      case FORMING, JOINED, DATA_LOST, LEARNER -> next == Standing.MEMBER;
      case MEMBER -> next == Standing.DATA_LOST;
    };
  }

  /**
   * Changes the standing, or records the cluster's id. Durable on return. If the write fails, this
   * object is unchanged.
   *
   * @param id the cluster's id, one line of text; null to keep the current id
   * @throws synod.paxos.InvariantViolation if the transition is not allowed, the id would change,
   *     or a member would have no id
   * @throws StorageFailure if the file cannot be written
   * @throws TransientStorageFailure if the write failed but may be retried
   */
  public synchronized void advance(Standing next, @Nullable String id) {
    advance(next, id, founders);
  }

  /** Like {@link #advance(Standing, String)}, but also records the cluster's founders. */
  public synchronized void advance(Standing next, @Nullable String id, String nextFounders) {
    if (id != null) {
      requireOneLine(id);
    }
    String nextId = id == null ? clusterId : id;
    Invariant.check(
        next == standing || mayFollow(next),
        "%s: a node that is %s can't become %s",
        file,
        standing,
        next);
    Invariant.check(
        clusterId.isEmpty() || clusterId.equals(nextId),
        "%s: the cluster's id is %s and can't become %s",
        file,
        clusterId,
        nextId);
    Invariant.check(
        next != Standing.MEMBER || !nextId.isEmpty(), "%s: a member without a cluster id", file);
    Invariant.check(
        founders.isEmpty() || founders.equals(nextFounders),
        "%s: the founders are %s and can't become %s",
        file,
        founders,
        nextFounders);
    if (next == standing && nextId.equals(clusterId) && nextFounders.equals(founders)) {
      return;
    }
    String nextDisk = next == Standing.DATA_LOST && standing != next ? newDisk() : disk;
    Formation.Report status = new Formation.Report(next, nextId, restoredFrom, nextFounders);
    Identity changed = new Identity(file, cluster, node, status, nextDisk);
    try {
      changed.save();
    } catch (IOException e) {
      throw TransientStorageFailure.or("can't write " + file, e);
    }
    standing = next;
    founders = nextFounders;
    clusterId = nextId;
    disk = nextDisk;
  }

  private void save() throws IOException {
    String text =
        HEADER
            + "="
            + FORMAT
            + "\ncluster="
            + cluster
            + "\nnode="
            + node
            + "\nstanding="
            + standing.code()
            + "\n"
            + (clusterId.isEmpty() ? "" : "cluster-id=" + clusterId + "\n")
            + (founders.isEmpty() ? "" : "founders=" + founders + "\n")
            + (restoredFrom.isEmpty() ? "" : "restored-from=" + restoredFrom + "\n")
            + "disk="
            + disk
            + "\n";
    DurableFiles.replace(file, text + checksumLine(text));
  }

  @Override
  public String toString() {
    return node + " of " + cluster + ", " + standing;
  }
}
