package synod.admin.http;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.Json;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestTarget;

/**
 * Shows and changes the log levels of this process: {@code /v1/log-level}. Changes last until the
 * process ends; the initial levels come from Logback's configuration.
 */
public final class LogLevelHandler {

  private static final String ROOT = "root";
  private static final String INHERIT = "inherit";
  private static final List<String> LEVELS = List.of("trace", "debug", "info", "warn", "error");

  private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();

  /**
   * @param levels the explicitly set levels, by logger name prefix; the longest matching prefix
   *     applies
   */
  public record Levels(Map<String, String> levels) {}

  public CompletionStage<HttpResponse> get() {
    return levels().now();
  }

  public CompletionStage<HttpResponse> set(RequestTarget target) {
    Logger logger = logger(target.text("logger"));
    String level = target.text("level");
    boolean isRoot = logger.getName().equals(Logger.ROOT_LOGGER_NAME);
    if (INHERIT.equals(level) && !isRoot) {
      logger.setLevel(null);
    } else if (level != null && LEVELS.stream().anyMatch(level::equalsIgnoreCase)) {
      logger.setLevel(Level.toLevel(level));
    } else {
      throw Problem.invalid(
          "query parameter level must be one of "
              + String.join(", ", LEVELS)
              + (isRoot ? "" : " or " + INHERIT)
              + ", not "
              + level);
    }
    return levels().now();
  }

  private Logger logger(@Nullable String name) {
    if (name == null || name.equals(ROOT)) {
      return loggers.getLogger(Logger.ROOT_LOGGER_NAME);
    }
    boolean isKnown =
        loggers.getLoggerList().stream()
            .map(Logger::getName)
            .anyMatch(known -> known.equals(name) || known.startsWith(name + "."));
    if (!isKnown) {
      throw Problem.invalid("no logger's name begins with " + name);
    }
    return loggers.getLogger(name);
  }

  private HttpResponse levels() {
    Map<String, String> levels = new TreeMap<>();
    for (Logger logger : loggers.getLoggerList()) {
      if (logger.getLevel() != null) {
        boolean isRoot = logger.getName().equals(Logger.ROOT_LOGGER_NAME);
        levels.put(
            isRoot ? ROOT : logger.getName(),
            logger.getLevel().toString().toLowerCase(Locale.ROOT));
      }
    }
    return Json.response(200, new Levels(levels));
  }
}
