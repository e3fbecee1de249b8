package synod.simulation.base;

/**
 * The record of a simulation run. A trace always keeps a hash of all events, so that two runs can
 * be compared. Human-readable lines are recorded only on request.
 */
public final class Trace {
  private static final int MAX_LINES = 2_000_000;

  private final EventQueue time;
  private final StringBuilder text;
  private long hash = 17;
  private int lines;

  public Trace(EventQueue time, boolean readable) {
    this.time = time;
    this.text = readable ? new StringBuilder() : null;
  }

  public boolean isReadable() {
    return text != null && lines < MAX_LINES;
  }

  /** Adds an event to the hash. */
  public void add(long what, long detail) {
    hash = (hash ^ time.now()) * 0x9E3779B97F4A7C15L;
    hash = (hash ^ what) * 0xC2B2AE3D27D4EB4FL;
    hash = (hash ^ detail) * 0x165667B19E3779F9L;
    hash ^= hash >>> 29;
  }

  /** Adds a readable line, if lines are being recorded. */
  public void say(String format, Object... arguments) {
    if (isReadable()) {
      lines++;
      text.append(String.format("%10.3f ms  ", (time.now() - 1_000_000_000) / 1e6))
          .append(String.format(format, arguments))
          .append('\n');
    }
  }

  public long hash() {
    return hash;
  }

  /** The recorded lines; empty if they were not requested. */
  public String text() {
    return text == null ? "" : text.toString();
  }
}
