package synod.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import ch.qos.logback.core.status.NopStatusListener;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import synod.cli.io.ProgramName;
import synod.cli.io.Timestamps;
import synod.cli.logs.LogRotation;
import synod.logging.Log;
import synod.logging.LogQueue;
import synod.storage.file.ExternalFiles;

/**
 * Configures Logback for the command line and its nodes. The configuration is written in Java,
 * because reading an XML file would load 500 more classes at every start. Logback finds this class
 * as a service.
 *
 * <p>System properties: {@code synod.log.level} (INFO), {@code synod.log.akka} for Akka's loggers
 * (WARN), {@code synod.log.format} (console or json), and {@code synod.log.target} (a
 * comma-separated list of System.out, System.err and files). {@code logback.configurationFile}
 * replaces this configuration, except for the {@link RateLimit}. If a launcher has redirected the
 * output to a file, {@link LogRotation} limits that file.
 */
public final class Logging extends ContextAwareBase implements Configurator {
  /**
   * These loggers keep warning for as long as a peer is down, slow, quarantined or behind a closed
   * port, or unauthenticated clients hold all connections. The node itself reports each of these
   * conditions once.
   */
  private static final List<String> REPETITIVE =
      List.of(
          "akka.cluster.Cluster",
          "akka.io.SelectionHandler",
          "akka.io.TcpListener",
          "akka.remote.PhiAccrualFailureDetector",
          "akka.remote.artery.ArteryTransport",
          "akka.remote.artery.Association",
          "akka.stream.Materializer");

  private static volatile boolean enabled;

  /**
   * Enables this configuration. Must be called before anything is logged. Programs that do not call
   * this method keep their own logging configuration.
   */
  static void enable() {
    enabled = true;
  }

  @Override
  public ExecutionStatus configure(LoggerContext logs) {
    if (!enabled) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    // The queue must be flushed at the exit, even if the last client has been closed by then.
    LogQueue.SHARED.open();
    logs.addTurboFilter(new RateLimit());
    if (System.getProperty("logback.configurationFile") != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    logs.getStatusManager().add(new NopStatusListener());
    Level level = Level.toLevel(System.getProperty("synod.log.level"), Level.INFO);
    Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(level);
    Optional<Path> redirected =
        Optional.ofNullable(System.getenv(LogRotation.VARIABLE)).map(Path::of);
    for (String target : System.getProperty("synod.log.target", "System.out").split(",", -1)) {
      root.addAppender(
          new Queued(appender(logs, target), isConsole(target) ? redirected : Optional.empty()));
    }
    // Keys can be secret, so debugging a parent logger must not show them.
    logs.getLogger(Log.VERBOSE).setLevel(Level.INFO);
    String akka = System.getProperty("synod.log.akka");
    logs.getLogger("akka").setLevel(Level.toLevel(akka, Level.WARN));
    REPETITIVE.forEach(name -> logs.getLogger(name).setLevel(Level.toLevel(akka, Level.ERROR)));
    // This logger emits a harmless warning if no MAC address is available for connection IDs.
    logs.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    logs.getLogger("io.netty.synod.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    // At INFO, this logger reports harmless frames, such as those for a stream that was reset.
    logs.getLogger("io.netty.handler.codec.http2").setLevel(Level.WARN);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /** Also appends the lines from now on to a file, which {@link LogRotation} limits. */
  static void addFile(Path file) {
    LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
    logs.getLogger(Logger.ROOT_LOGGER_NAME)
        .addAppender(
            new Queued(appender(logs, file.toAbsolutePath().toString()), Optional.of(file)));
  }

  private static Appender<ILoggingEvent> appender(LoggerContext logs, String target) {
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(logs);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setLayout(
        "json".equals(System.getProperty("synod.log.format")) ? new JsonLine() : new Line());
    encoder.start();
    OutputStreamAppender<ILoggingEvent> appender;
    if (isConsole(target)) {
      ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
      console.setTarget(target);
      appender = console;
    } else {
      FileAppender<ILoggingEvent> file = new FileAppender<>();
      file.setFile(target);
      appender = file;
    }
    appender.setContext(logs);
    appender.setName(target);
    appender.setEncoder(encoder);
    return appender;
  }

  private static boolean isConsole(String target) {
    return target.equals("System.out") || target.equals("System.err");
  }

  private static Instant timeOf(ILoggingEvent event) {
    return LogQueue.SHARED.timeOfCurrentLine().orElseGet(event::getInstant);
  }

  /** Puts the launcher's name into advice, but not into a key that looks like a command. */
  static String message(ILoggingEvent event, ProgramName programName) {
    String text = String.valueOf(event.getFormattedMessage());
    return Log.quotesClients(event.getLoggerName()) ? text : programName.adapt(text);
  }

  /** Applies the limit of {@link Log} to the lines of Akka, Netty and all other libraries. */
  static final class RateLimit extends TurboFilter {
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

  /** Passes the lines of libraries through the queue as well, because they log on the loop too. */
  static final class Queued extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final Appender<ILoggingEvent> target;
    private final Optional<LogRotation> rotation;

    /**
     * @param rotated the file in which the target's lines end up, if its size must be limited
     */
    Queued(Appender<ILoggingEvent> target, Optional<Path> rotated) {
      this.target = target;
      rotation = rotated.map(file -> new LogRotation(file, LogRotation.PART_BYTES));
      start();
    }

    @Override
    protected void append(ILoggingEvent event) {
      LogQueue.SHARED.add(
          String.valueOf(event.getFormattedMessage()).length(),
          event.getThrowableProxy() != null,
          () -> ExternalFiles.access(target.getName(), this::warnOnConsole, () -> write(event)));
    }

    /** The first line opens the target, because opening a file can hang like writing to it. */
    private void write(ILoggingEvent event) {
      if (!target.isStarted()) {
        target.start();
      }
      rotation.ifPresent(log -> log.rotateIfFull(reason -> target.doAppend(warning(reason))));
      target.doAppend(event);
    }

    /** Logback would drop a line that an appender passes to a logger. */
    private ILoggingEvent warning(String text) {
      Logger logger = ((LoggerContext) target.getContext()).getLogger(LogRotation.class);
      return new LoggingEvent(Logger.FQCN, logger, Level.WARN, text, null, null);
    }

    /**
     * A log file that hangs cannot show the warning about itself. Standard error may hang as well,
     * so the warning gets a thread of its own, which does not hold the lock of {@link System#err}.
     */
    private void warnOnConsole(String warning) {
      if (!isConsole(target.getName())) {
        PrintStream err =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        Thread thread = new Thread(() -> err.println("synod: " + warning), "synod-log-warning");
        thread.setDaemon(true);
        thread.start();
      }
    }
  }

  /** One JSON object per line. The field names are those of etcd's log, plus {@code node}. */
  static final class JsonLine extends LayoutBase<ILoggingEvent> {
    private final DateTimeFormatter time =
        DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSXXX")
            .withZone(ZoneId.systemDefault());

    @Override
    public String doLayout(ILoggingEvent event) {
      StringBuilder line = new StringBuilder();
      field(line, "level", event.getLevel().toString().toLowerCase(Locale.ROOT));
      field(line, "ts", time.format(timeOf(event)));
      field(line, "logger", event.getLoggerName());
      field(line, "node", System.getProperty("synod.node", ""));
      field(line, "msg", message(event, ProgramName.CURRENT));
      field(line, "stacktrace", ThrowableProxyUtil.asString(event.getThrowableProxy()));
      return line.append("}\n").toString();
    }

    private static void field(StringBuilder line, String name, String value) {
      if (!value.isEmpty()) {
        line.append(line.isEmpty() ? "{\"" : ",\"").append(name).append("\":\"");
        JsonStringEncoder.getInstance().quoteAsString(value, line);
        line.append('"');
      }
    }
  }

  /**
   * One line per event: time, level and message, followed by any stack trace. A message that does
   * not begin with the node's name is preceded by the node and the logger.
   */
  static final class Line extends LayoutBase<ILoggingEvent> {

    @Override
    public String doLayout(ILoggingEvent event) {
      String level = event.getLevel().toString();
      String logger = event.getLoggerName();
      // Read the node name for each line, because logging may start before the name is known.
      String node = System.getProperty("synod.node", "-");
      String message = message(event, ProgramName.CURRENT);
      boolean namesNode = message.startsWith(node + " ") || message.startsWith(node + ": ");
      return new StringBuilder(Timestamps.format(timeOf(event)))
          .append(' ')
          .append(level)
          .append(" ".repeat(6 - level.length()))
          .append(
              namesNode ? "" : node + " " + logger.substring(logger.lastIndexOf('.') + 1) + " - ")
          .append(message)
          .append(System.lineSeparator())
          .append(ThrowableProxyUtil.asString(event.getThrowableProxy()))
          .toString();
    }
  }
}
