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

/**
 * The bearer tokens that a node accepts, with their permissions. Only hashes are stored, so that no
 * heap dump, log or message can reveal a token. Comparisons take constant time. Thread-safe.
 */
public final class AccessTokens {
  /** RFC 6750 bearer token syntax, with a minimum length that prevents guessing. */
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]{16,500}={0,2}");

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
   * lines and lines that start with {@code #} are ignored.
   *
   * @throws IOException if the file is unreadable or insecure, or a line is malformed; the message
   *     names the file and line, never a token
   */
  public static AccessTokens read(Path file) throws IOException {
    return new AccessTokens(file, entries(file), true);
  }

  /** The same tokens, for a node that also serves clients without a token. */
  public AccessTokens optional() {
    return new AccessTokens(file, entries, false);
  }

  /** Whether a client without any credentials is refused even while users are disabled. */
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
    List<Entry> entries = new ArrayList<>();
    read(file, (words, place) -> entries.add(entry(words, place, entries)));
    return List.copyOf(entries);
  }

  /**
   * Returns a token for calling nodes that use this file: the first token with the wanted
   * permission, or else the file's first token.
   *
   * @throws IOException as for {@link #read}
   */
  static String first(Path file, Permission wanted) throws IOException {
    List<String> tokens = new ArrayList<>();
    List<String> allowing = new ArrayList<>();
    read(
        file,
        (words, place) -> {
          tokens.add(words[1]);
          if (permissions(words[0], place).contains(wanted)) {
            allowing.add(words[1]);
          }
        });
    return allowing.isEmpty() ? tokens.get(0) : allowing.get(0);
  }

  /** Handles each line that holds a token. */
  private interface Line {
    /**
     * @param words the permissions and the token
     * @param place the file and line, for error messages
     */
    void take(String[] words, String place) throws IOException;
  }

  private static void read(Path file, Line each) throws IOException {
    int number = 0;
    boolean empty = true;
    for (String line : SecretFile.read(file).lines().map(String::strip).toList()) {
      number++;
      if (!line.isEmpty() && !line.startsWith("#")) {
        empty = false;
        each.take(words(line, file + ": line " + number), file + ": line " + number);
      }
    }
    if (empty) {
      throw new IOException(file + ": holds no token");
    }
  }

  private static String[] words(String line, String place) throws IOException {
    String[] words = line.split("\\s+");
    if (words.length != 2) {
      throw new IOException(place + " must hold permissions and a token, as in: read,write TOKEN");
    }
    if (!TOKEN.matcher(words[1]).matches()) {
      throw new IOException(
          place
              + ": a token has 16 to 500 letters, digits or . _ ~ + / -; openssl rand -hex 32 makes one");
    }
    return words;
  }

  private static Entry entry(String[] words, String place, List<Entry> before) throws IOException {
    Entry entry = new Entry(hash(words[1]), permissions(words[0], place));
    if (before.stream().anyMatch(other -> MessageDigest.isEqual(other.hash, entry.hash))) {
      throw new IOException(place + " repeats a token from above");
    }
    return entry;
  }

  private static Set<Permission> permissions(String words, String place) throws IOException {
    Set<Permission> permissions = EnumSet.of(Permission.READ);
    for (String word : words.split(",")) {
      if (word.equals("root")) {
        permissions.addAll(EnumSet.allOf(Permission.class));
        continue;
      }
      Optional<Permission> permission =
          Stream.of(Permission.values()).filter(known -> known.label().equals(word)).findAny();
      permissions.add(
          permission.orElseThrow(
              () ->
                  new IOException(
                      place
                          + ": permissions are read, write, admin, chaos, members, backup and root")));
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
