package synod.access.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.testsupport.CapturedLog;

class AuditLogTest {
  private final List<Runnable> timers = new ArrayList<>();
  private final AuditLog audit = new AuditLog((delay, task) -> timers.add(task));

  @Test
  void aClientCannotForgeLinesOrMakeThemLong() {
    try (CapturedLog log = new CapturedLog("synod.audit")) {
      audit.refused(null, "10.0.0.1", "GET /a\r\n\u001b[2J\"" + "x".repeat(10_000), "no");

      assertThat(log.warnings().get(0).getFormattedMessage())
          .matches("[ -~]{1,400}")
          .endsWith("x\"... for a client from 10.0.0.1: \"no\"");
    }
  }

  @Test
  void aFloodOfRefusalsIsCountedAndHidesNoFailedLogin() {
    try (CapturedLog log = new CapturedLog("synod.audit")) {
      for (int i = 0; i < AuditLog.MAX_LINES + 500; i++) {
        audit.refused(null, "10.0.0.1", "GET /", "no");
      }
      audit.loginFailed("user ann", "10.0.0.1", "invalid credentials");
      timers.forEach(Runnable::run);

      assertThat(log.warnings())
          .map(ILoggingEvent::getFormattedMessage)
          .hasSize(AuditLog.MAX_LINES + 2)
          .endsWith(
              "login of user ann from 10.0.0.1 failed: invalid credentials",
              "500 more lines of this form were suppressed: refused {} for {} from {}: {}");
      assertThat(audit.counts().refusals()).isEqualTo(AuditLog.MAX_LINES + 500);
    }
  }
}
