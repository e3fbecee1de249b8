package synod.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.node.loop.EventLoopWatchdog.Finding;
import synod.testsupport.CapturedLog;

class EventLoopWatchdogIT {
  private final EventLoopWatchdog watchdog = new EventLoopWatchdog();

  private List<Finding> turn(long since, int samples) {
    watchdog.busySince = since;
    return Stream.generate(watchdog::sample)
        .limit(samples)
        .filter(finding -> finding != Finding.NOTHING)
        .toList();
  }

  @Test
  void aStartingNodeReportsOnlyAStall() {
    assertThat(turn(1, EventLoopWatchdog.STALLED_SAMPLES + 1)).containsExactly(Finding.STALLED);
  }

  @Test
  void longTurnsAreReportedAtALimitedRate() {
    assertThat(turn(EventLoopWatchdog.IDLE, EventLoopWatchdog.QUIET_SAMPLES)).isEmpty();
    assertThat(turn(1, EventLoopWatchdog.LONG_SAMPLES)).isEmpty();
    assertThat(turn(2, EventLoopWatchdog.LONG_SAMPLES + 1)).containsExactly(Finding.LONG);
    assertThat(turn(3, EventLoopWatchdog.STALLED_SAMPLES + 1)).containsExactly(Finding.STALLED);
    assertThat(turn(4, EventLoopWatchdog.STALLED_SAMPLES + 1)).isEmpty();
    assertThat(turn(EventLoopWatchdog.IDLE, EventLoopWatchdog.QUIET_SAMPLES)).isEmpty();
    assertThat(turn(5, 2 * EventLoopWatchdog.QUIET_SAMPLES))
        .containsExactly(Finding.LONG, Finding.STALLED, Finding.STALLED);
  }

  @Test
  void aLoopIsStuckOnlyDuringAVeryLongTurn() {
    turn(EventLoopWatchdog.IDLE, 2 * EventLoopWatchdog.STUCK_SAMPLES);
    turn(1, EventLoopWatchdog.STUCK_SAMPLES);
    assertThat(watchdog.isStuck()).isFalse();
    turn(1, 1);
    assertThat(watchdog.isStuck()).isTrue();
    watchdog.busySince = 2;
    assertThat(watchdog.isStuck()).isFalse();
  }

  @Test
  void stackFramesAreLoggedOnlyAtTheDebugLevel() {
    turn(System.nanoTime(), 1);
    String logger = EventLoopWatchdog.class.getName();
    Runnable report = () -> watchdog.report(Finding.STALLED, Thread.currentThread());

    assertThat(CapturedLog.during(logger, Level.INFO, report))
        .isNotEmpty()
        .allMatch(line -> line.endsWith(" ms, which delays its other work"));
    assertThat(CapturedLog.during(logger, Level.DEBUG, report))
        .anyMatch(line -> line.contains(" < EventLoopWatchdogIT."));
  }

  @Test
  void aReportNamesSynodsCodeBelowAnyNumberOfLibraryFrames() {
    StackTraceElement library = new StackTraceElement("java.lang.String", "join", null, -1);
    StackTraceElement own =
        new StackTraceElement("synod.api.http.Routes", "find", "Routes.java", 7);
    StackTraceElement[] stack =
        Stream.concat(Stream.generate(() -> library).limit(50), Stream.of(own))
            .toArray(StackTraceElement[]::new);

    assertThat(EventLoopWatchdog.describe(stack))
        .isEqualTo("String.join < ".repeat(4) + "Routes.find:7");
  }
}
