package synod.api.etcd.rpc;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import com.google.protobuf.Message;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import synod.access.log.SlowRequests;
import synod.etcd.messages.AuthenticateRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.TxnRequest;
import synod.model.internal.Principal;
import synod.testsupport.CapturedLog;

class SlowRequestLogTest {
  private static void record(long millis, Message.Builder request) {
    SlowRequests.record(
        Duration.ofMillis(millis).toNanos(),
        () -> new Principal("slow-ann", 1),
        "10.0.0.1",
        () -> RequestSummary.of(request.build()));
  }

  @Test
  void aSlowRequestIsLoggedWithItsUserKindAndKeysButWithoutSecrets() {
    PutRequest.Builder put =
        PutRequest.newBuilder().setKey(copyFromUtf8("a\n")).setValue(copyFromUtf8("secret"));
    try (CapturedLog log = new CapturedLog("synod.slow", Level.INFO)) {
      record(299, put);
      record(
          300, RangeRequest.newBuilder().setKey(copyFromUtf8("a")).setRangeEnd(copyFromUtf8("b")));
      record(400, TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(put)));
      record(500, AuthenticateRequest.newBuilder().setPassword("secret"));

      String start = "a request of user \"slow-ann\" from 10.0.0.1 took ";
      assertThat(log.warnings())
          .map(ILoggingEvent::getFormattedMessage)
          .filteredOn(line -> line.contains("slow-ann"))
          .containsExactly(
              start + "300 ms: GET prefix a",
              start + "400 ms: TXN [] else [PUT \"a\\x0a\" (6 B)]",
              start + "500 ms: AUTHENTICATE");
    }
  }
}
