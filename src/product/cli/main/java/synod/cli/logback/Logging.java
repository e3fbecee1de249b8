package synod.cli.logback;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import synod.cli.logs.LogRotation;
import synod.logging.Log;
import synod.logging.LogQueue;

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
  public static void enable() {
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
          new QueuedAppender(
              appender(logs, target),
              QueuedAppender.isConsole(target) ? redirected : Optional.empty()));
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
  public static void addFile(Path file) {
    LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
    logs.getLogger(Logger.ROOT_LOGGER_NAME)
        .addAppender(
            new QueuedAppender(
                appender(logs, file.toAbsolutePath().toString()), Optional.of(file)));
  }

  private static Appender<ILoggingEvent> appender(LoggerContext logs, String target) {
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(logs);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setLayout(
        "json".equals(System.getProperty("synod.log.format")) ? new JsonLine() : new TextLine());
    encoder.start();
    OutputStreamAppender<ILoggingEvent> appender;
    if (QueuedAppender.isConsole(target)) {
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
}
