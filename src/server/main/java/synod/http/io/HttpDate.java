package synod.http.io;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * The current time in the format of HTTP's {@code Date} header, formatted at most once per second.
 * Thread-safe.
 */
final class HttpDate {
  private record Second(long second, String text) {}

  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH);

  private static volatile Second latest = new Second(-1, "");

  private HttpDate() {}

  static String now() {
    long second = System.currentTimeMillis() / 1000;
    Second known = latest;
    if (known.second != second) {
      known =
          new Second(second, FORMAT.format(Instant.ofEpochSecond(second).atOffset(ZoneOffset.UTC)));
      latest = known;
    }
    return known.text;
  }
}
