package synod.model.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.model.KeyRange;
import synod.model.KeyValue;

/**
 * Decides whether one kind of request is granted. The queue of a lock, semaphore, election or group
 * consists of the keys that start with its prefix, in creation order. Each key ends with the ID of
 * its lease. For locks and elections, etcd's clients use the same scheme.
 *
 * <p>Invariant: a request is granted only when fewer than {@code capacity} conflicting keys are
 * older than its own key. No older key can appear later, so a grant stays valid as long as the key
 * exists, and no request overtakes an earlier request that conflicts with it. A writer that has
 * downgraded no longer conflicts with readers.
 *
 * @param label the part of a request's key between the prefix and the lease
 * @param value the value of a request's key, unless the recipe publishes a value of its own
 * @param conflicts the keys that a request may have to wait for
 */
public record QueueRule(String label, String value, KeyRange conflicts, int capacity) {
  /**
   * The value of a writer's key after a downgrade. The writer keeps its key, because a new key
   * would be behind the waiting writers.
   */
  public static final String DOWNGRADED = "read";

  /** Sorts after every hexadecimal lease ID, so the keys of exclusive requests form a range. */
  static final String READER = "read/";

  private static final String PERMITS = "permits=";
  private static final Pattern STATED_PERMITS = Pattern.compile(PERMITS + "([1-9][0-9]{0,9})");

  /** A request waits for all earlier requests. */
  public static QueueRule exclusive(byte[] prefix) {
    return new QueueRule("", "", KeyRange.withPrefix(prefix), 1);
  }

  /** A reader waits for the earlier {@link #exclusive} requests. */
  public static QueueRule shared(byte[] prefix) {
    byte[] label = READER.getBytes(UTF_8);
    byte[] firstReader = Arrays.copyOf(prefix, prefix.length + label.length);
    System.arraycopy(label, 0, firstReader, prefix.length, label.length);
    return new QueueRule(READER, "", new KeyRange(prefix, firstReader), 1);
  }

  /**
   * A request waits until fewer than {@code permits} earlier requests remain. Each process has its
   * own number, so the request states it for observers. No client reads it.
   */
  public static QueueRule counting(byte[] prefix, int permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("permits is " + permits + "; it must be at least 1");
    }
    return new QueueRule("", PERMITS + permits, KeyRange.withPrefix(prefix), permits);
  }

  /** The {@link #counting} rule that a request's value states. Clients of 3.0.0 state none. */
  static Optional<QueueRule> statedBy(byte[] prefix, byte[] value) {
    Matcher stated = STATED_PERMITS.matcher(new String(value, UTF_8));
    return stated.matches()
        ? Optional.of(
            counting(prefix, Math.clamp(Long.parseLong(stated.group(1)), 1, Integer.MAX_VALUE)))
        : Optional.empty();
  }

  /** A request never waits, because at most one key conflicts, which is below the capacity. */
  public static QueueRule open(byte[] prefix, String label) {
    return new QueueRule(label, "", KeyRange.of(prefix), 2);
  }

  public boolean isShared() {
    return label.equals(READER) && capacity == 1;
  }

  /**
   * Returns whether a request is granted. If it is not, one of its predecessors must change first.
   *
   * @param predecessors the older conflicting keys, newest first. The first {@code capacity} of
   *     them are enough, and only a {@link #shared} request needs their values
   */
  public boolean admits(List<KeyValue> predecessors) {
    // Only a holder can downgrade, so no other writer precedes a downgraded writer.
    return predecessors.size() < capacity || (isShared() && isDowngraded(predecessors.getFirst()));
  }

  static boolean isDowngraded(KeyValue writer) {
    return Arrays.equals(writer.value(), DOWNGRADED.getBytes(UTF_8));
  }
}
