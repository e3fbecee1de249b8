package synod.node.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Adapter;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;
import synod.node.message.Envelope;
import synod.node.runtime.Peers;

/** A node refuses Akka messages from an older release, and logs the reason. */
class PeerVersionTest {
  @RegisterExtension final SingleNode node = new SingleNode();

  @Test
  void anEnvelopeOfAnEarlierVersionIsRefusedAndLoggedOnce() throws IOException {
    ObjectMapper cbor =
        JacksonObjectMapperProvider.get(Adapter.toClassic(node.kit.system()))
            .getOrCreate("jackson-cbor", Optional.of(new CBORFactory()));
    Map<String, Object> earlier =
        Map.of(
            "version", 2,
            "fingerprint", node.context.config().fingerprint(),
            "clusterId", node.participation.clusterId(),
            "from", node.context.name(),
            "message", Map.of("is", "ProgressQuery"));
    Envelope arrived = cbor.readValue(cbor.writeValueAsBytes(earlier), Envelope.class);
    Logger logger = (Logger) LoggerFactory.getLogger(Peers.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      assertThat(node.peers.admits(arrived)).isFalse();
      assertThat(node.peers.admits(arrived)).isFalse();
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsOnlyOnce(
            "messages from "
                + node.context.name()
                + " are refused: they have format version 2,"
                + " and this program reads only version "
                + Envelope.VERSION);
  }
}
