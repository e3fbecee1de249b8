package synod.model.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Locale;
import java.util.Objects;

/**
 * Maps the names of recipes to keys. Each kind has its own directory under {@code _synod/}, and a
 * name is escaped to one path segment. Two recipes therefore share keys only if they have the same
 * kind and the same name. All versions of the client must agree on this layout.
 */
public enum RecipeKind {
  LOCK("locks"),
  SEMAPHORE("semaphores"),
  ELECTION("elections"),
  GROUP("groups"),
  COUNTER("counters");

  static final String RESERVED = "_synod/";

  /** Keeps a key with an escaped name and a member's ID below the store's allowance of 4 KiB. */
  private static final int MAX_NAME_BYTES = 900;

  final String directory;

  RecipeKind(String directory) {
    this.directory = directory;
  }

  /** Returns the key of a recipe that has only one. Throws as {@link #check} does. */
  public String key(String name) {
    check(subject(), name);
    return RESERVED + directory + "/" + name.replace("%", "%25").replace("/", "%2F");
  }

  /** Reverses the escaping of a name in {@link #key}. */
  static String unescape(String segment) {
    return segment.replace("%2F", "/").replace("%25", "%");
  }

  /** Returns the prefix of a recipe's keys. Throws as {@link #check} does. */
  public String prefix(String name) {
    return key(name) + "/";
  }

  /** Returns the prefix that etcd's clients use for a lock or an election with this name. */
  public String etcdPrefix(String name) {
    String prefix = check(subject(), name) + "/";
    if (prefix.startsWith(RESERVED)) {
      throw new IllegalArgumentException(
          subject() + " is " + name + ", but " + RESERVED + " is reserved: choose another name");
    }
    return prefix;
  }

  private String subject() {
    return "the name of the " + name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns a name if it can be part of a key.
   *
   * @param subject what the name is, for the message
   * @throws IllegalArgumentException if the name is empty, too long or not valid Unicode
   */
  public static String check(String subject, String name) {
    int bytes = Objects.requireNonNull(name, subject).getBytes(UTF_8).length;
    String problem;
    if (bytes == 0) {
      problem = "is empty";
    } else if (bytes > MAX_NAME_BYTES) {
      problem = "has " + bytes + " bytes";
    } else if (!UTF_8.newEncoder().canEncode(name)) {
      // Encoding would replace the character, so different names would get the same key.
      problem = "has an unpaired surrogate";
    } else {
      return name;
    }
    throw new IllegalArgumentException(
        subject + " " + problem + ": use text of 1 to " + MAX_NAME_BYTES + " bytes in UTF-8");
  }
}
