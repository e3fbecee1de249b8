package synod.teaching.demo;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import synod.node.health.NodeEvent;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;

/**
 * An event that a node emitted, as one line of the node's journal.
 *
 * @param micros the node's clock at the event, in microseconds since 1970
 */
record Observed(long micros, NodeEvent event) {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .addMixIn(NodeEvent.class, WithClassName.class)
          .addMixIn(ProtocolEvent.class, WithClassName.class)
          .registerModule(
              new SimpleModule()
                  .addSerializer(Duration.class, ToStringSerializer.instance)
                  .addDeserializer(Duration.class, new DurationReader()));

  /** Both event types are sealed, so a journal cannot name any other class. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.MINIMAL_CLASS)
  private interface WithClassName {}

  private static final class DurationReader extends FromStringDeserializer<Duration> {
    private static final long serialVersionUID = 1L;

    DurationReader() {
      super(Duration.class);
    }

    @Override
    protected Duration _deserialize(String text, DeserializationContext context) {
      return Duration.parse(text);
    }
  }

  /** Returns the current time in the unit of {@link #micros}. */
  static long now() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  static Observed parse(String line) throws IOException {
    return JSON.readValue(line, Observed.class);
  }

  String line() throws IOException {
    return JSON.writeValueAsString(this);
  }

  String node() {
    return event.node();
  }

  /** Returns the event of the protocol, or the event itself if it is about something else. */
  Object step() {
    return event instanceof NodeEvent.Protocol protocol ? protocol.event() : event;
  }

  /** Whether the node's proposer abandons its ballot with this event, if it has a ballot. */
  boolean endsBallot() {
    return step() instanceof ProtocolEvent.SteppedDown
        || (event instanceof NodeEvent.RoleChange change && change.role() == Role.PROPOSER);
  }

  /** Returns the role that stops or fails with this event, if any. */
  Optional<Role> stoppedRole() {
    return event instanceof NodeEvent.RoleChange change && !(event instanceof NodeEvent.RoleResumed)
        ? Optional.of(change.role())
        : Optional.empty();
  }
}
