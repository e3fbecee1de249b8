package synod.node.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import synod.logging.Log;

/**
 * The bearer tokens that a node accepts, with their permissions. Only hashes are stored, so that no
 * heap dump, log or message can reveal a token. Comparisons take constant time. Thread-safe.
 */
public final class AccessTokens {
  private static final Log LOG = Log.of(AccessTokens.class);

  /** RFC 6750 bearer token syntax, with a minimum length that prevents guessing. */
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]{16,500}={0,2}");

  /** A line of a tokens file. */
  private record Line(String token, Set<Permission> permissions) {}

  private record Entry(byte[] hash, Set<Permission> permissions) {
    boolean isLike(Entry other) {
      return MessageDigest.isEqual(hash, other.hash) && permissions.equals(other.permissions);
    }
  }

  private final Path file;
  private final boolean areRequired;
  private volatile List<Entry> entries;

  private AccessTokens(Path file, List<Entry> entries, boolean areRequired) {
    this.areRequired = areRequired;
    this.file = file.toAbsolutePath();
    this.entries = entries;
  }

  /**
   * Reads a tokens file. Each line has comma-separated permissions, a space and the token. Blank
   * lines and lines that start with {@code #} are ignored. A file without tokens is valid and
   * grants nothing, so that the last token can be revoked.
   *
   * @throws IOException if the file is unreadable or insecure, or a line is malformed; the message
   *     names the file and line, never a token
   */
  public static AccessTokens read(Path file) throws IOException {
    List<Entry> entries = entries(file);
    if (entries.isEmpty()) {
      LOG.warn("{} holds no token, so it grants nothing until you add one", file);
    }
    return new AccessTokens(file, entries, true);
  }

  /** Returns the same tokens, configured so that clients without a token are also served. */
  public AccessTokens optional() {
    return new AccessTokens(file, entries, false);
  }

  /** Whether a client without credentials is refused even while authentication is disabled. */
  public boolean areRequired() {
    return areRequired;
  }

  /**
   * Reloads the file. Changes take effect for subsequent requests.
   *
   * @return whether the tokens changed
   * @throws IOException as for {@link #read}; the previous tokens then stay in use
   */
  public synchronized boolean renew() throws IOException {
    List<Entry> now = entries(file);
    boolean isNew = now.size() != entries.size();
    for (int i = 0; !isNew && i < now.size(); i++) {
      isNew = !now.get(i).isLike(entries.get(i));
    }
    entries = now;
    return isNew;
  }

  private static List<Entry> entries(Path file) throws IOException {
    return lines(file).stream().map(line -> new Entry(hash(line.token), line.permissions)).toList();
  }

  /**
   * Returns a token for calling nodes that use this file: the first token with the wanted
   * permission, or else the file's first token.
   *
   * @throws IOException as for {@link #read}, or if the file has no token
   */
  static String first(Path file, Permission wanted) throws IOException {
    List<Line> lines = lines(file);
    if (lines.isEmpty()) {
      throw new IOException(file + ": holds no token");
    }
    return lines.stream()
        .filter(line -> line.permissions.contains(wanted))
        .findFirst()
        .orElse(lines.get(0))
        .token;
  }

  private static List<Line> lines(Path file) throws IOException {
    List<Line> lines = new ArrayList<>();
    int number = 0;
    for (String text : CredentialFiles.secret(file).lines().map(String::strip).toList()) {
      number++;
      String source = file + ": line " + number;
      if (!text.isEmpty() && !text.startsWith("#")) {
        Line line = parse(text, source);
        if (lines.stream().anyMatch(earlier -> earlier.token.equals(line.token))) {
          throw new IOException(source + " repeats a token from above");
        }
        lines.add(line);
      }
    }
    return lines;
  }

  /**
   * @param source the file and line, for error messages
   */
  private static Line parse(String line, String source) throws IOException {
    String[] words = line.split("\\s+");
    if (words.length != 2) {
      throw new IOException(source + " must hold permissions and a token, as in: read,write TOKEN");
    }
    if (!TOKEN.matcher(words[1]).matches()) {
      throw new IOException(
          source
              + ": a token has 16 to 500 letters, digits or . _ ~ + / -; openssl rand -hex 32 makes one");
    }
    return new Line(words[1], permissions(words[0], source));
  }

  private static Set<Permission> permissions(String words, String source) throws IOException {
    Set<Permission> permissions = EnumSet.of(Permission.READ);
    for (String word : words.split(",")) {
      if (word.equals("root")) {
        permissions.addAll(EnumSet.allOf(Permission.class));
        continue;
      }
      Optional<Permission> permission =
          Stream.of(Permission.values()).filter(known -> known.label().equals(word)).findAny();
      if (permission.isEmpty()) {
        throw new IOException(
            source + ": permissions are read, write, admin, chaos, members, backup and root");
      }
      permissions.add(permission.get());
    }
    return Set.copyOf(permissions);
  }

  /** Returns a token's permissions, which are empty for an unknown token. */
  public Set<Permission> of(String token) {
    byte[] presented = hash(token);
    Set<Permission> found = Set.of();
    // Scan all entries, so that timing does not reveal which entry matched.
    for (Entry entry : entries) {
      if (MessageDigest.isEqual(entry.hash, presented)) {
        found = entry.permissions;
      }
    }
    return found;
  }

  private static byte[] hash(String token) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
