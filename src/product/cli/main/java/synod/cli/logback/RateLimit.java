package synod.cli.logback;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import synod.logging.Log;

/** Applies the limit of {@link Log} to the lines of Akka, Netty and all other libraries. */
final class RateLimit extends TurboFilter {
  RateLimit() {
    start();
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    // Logback also calls this method for disabled lines, and for tests such as isWarnEnabled().
    boolean isLine =
        (format != null || cause != null) && level.isGreaterOrEqual(logger.getEffectiveLevel());
    return !isLine
            || Log.of(logger.getName())
                .admitsDirectLine(org.slf4j.event.Level.valueOf(level.toString()))
        ? FilterReply.NEUTRAL
        : FilterReply.DENY;
  }
}
