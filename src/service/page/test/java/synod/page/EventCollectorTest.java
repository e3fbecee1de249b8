package synod.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import synod.api.http.io.Json;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.SessionId;
import synod.node.NodeControls;
import synod.node.admin.LiveView;
import synod.node.health.NodeEvent;
import synod.node.health.NodeEvents;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/** Reports have a bounded size however many events occur, and omitted events are counted. */
class EventCollectorTest {
  private final NodeEvents events = new NodeEvents();
  private boolean isVerbose;
  private final EventCollector collector = new EventCollector(events, () -> isVerbose);

  @Test
  void onlyRareEventsAreKeptWhileNobodyWatches() {
    write(1);
    stop();
    assertThat(collector.drain()).isEmpty();
    assertThat(collector.past(LiveView.MAX_BYTES))
        .extracting(StreamEvent::kind)
        .containsExactly("role-stopped");
  }

  @Test
  void aVerboseNodeKeepsAWriteAndAFailureThroughAnyNumberOfInternalSlots() {
    isVerbose = true;
    write(1);
    stop();
    for (long slot = 2; slot < 5000; slot++) {
      learner(new ProtocolEvent.CatchingUp(slot, "n2"));
      learner(new ProtocolEvent.SlotsApplied(slot, slot));
    }

    assertThat(collector.drain()).isEmpty();
    assertThat(collector.past(LiveView.MAX_BYTES))
        .extracting(StreamEvent::kind)
        .containsExactly("applied", "role-stopped");
  }

  @Test
  void aLeaderKeepsItsElectionThroughAnyNumberOfFailuresWhileItLeads() {
    ProtocolEvent elected =
        new ProtocolEvent.LeaderElected(new Ballot(1, "n1", 1), 1, 0, Set.of("n1"));
    NodeControls.publish(events, new NodeEvent.Protocol("n1", Role.PROPOSER, elected));
    assertThat(collector.past(LiveView.MAX_BYTES)).hasSize(1);
    for (int i = 0; i < 500; i++) {
      stop();
    }
    assertThat(collector.past(LiveView.MAX_BYTES).getFirst().kind()).isEqualTo("elected");

    NodeControls.publish(events, new NodeEvent.RoleStopped("n1", Role.PROPOSER, Duration.ZERO));

    assertThat(collector.past(LiveView.MAX_BYTES)).noneMatch(one -> one.kind().equals("elected"));
  }

  @Test
  void onlyTheLatestWritesThatFitAreSentToANewReader() {
    isVerbose = true;
    for (long slot = 1; slot <= 100; slot++) {
      write(slot);
    }

    assertThat(collector.past(LiveView.MAX_BYTES)).hasSize(RecentWrites.SLOTS);
    assertThat(collector.past(200)).extracting(StreamEvent::from).containsExactly(100L);
  }

  @Test
  void fewSlotsAreAllReported() {
    collector.watched(true, true);
    for (long slot = 1; slot <= 10; slot++) {
      accept(slot);
    }
    assertThat(collector.drain()).hasSize(10);
    accept(11);
    accept(13);
    assertThat(collector.drain()).extracting(StreamEvent::from).containsExactly(11L, 13L);
  }

  @Test
  void manySlotsAreSampledAndAllAreCounted() {
    collector.watched(true, true);
    for (int slot = 1; slot <= 1000; slot++) {
      accept(slot);
    }
    collector.drain();
    for (int slot = 1001; slot <= 2000; slot++) {
      accept(slot);
    }

    List<StreamEvent> events = collector.drain();

    assertThat(events).hasSizeBetween(1, 2).allMatch(one -> one.from() % 256 == 0);
    JsonNode rates = json(collector.rates("n1", 1000));
    assertThat(rates.path("accepted").asInt()).isEqualTo(2000);
    assertThat(rates.path("sampleInterval").asInt()).isGreaterThanOrEqualTo(64);
    assertThat(rates.path("leftOut").asInt()).isBetween(1600, 1999);
  }

  @Test
  void rareEventsAreReportedAmongMany() {
    collector.watched(true, true);
    for (int slot = 1; slot <= 100; slot++) {
      accept(slot);
    }
    stop();
    assertThat(collector.drain()).extracting(StreamEvent::kind).contains("role-stopped");
  }

  @Test
  void aReportIsSmallWhateverTheCommandsAre() {
    collector.watched(true, true);
    byte[] entry = entry(Collections.nCopies(20, put("\"".repeat(4096), "v".repeat(10_000))));
    NodeControls.publish(
        events, new NodeEvent.EntriesApplied("n1", 1, Collections.nCopies(200, entry)));

    byte[] report = StreamEvent.encode(collector.drain());

    assertThat(report).hasSizeLessThan(LiveView.MAX_BYTES);
    assertThat(StreamEvent.decode("n1", report)).isNotEmpty();
  }

  @Test
  void commandsAreReportedWithTheirKeys() {
    collector.watched(true, true);
    byte[] entry = entry(List.of(put("<b>", "\u0000\n\"")));
    NodeControls.publish(events, new NodeEvent.EntriesApplied("n1", 5, List.of(entry)));

    StreamEvent event = collector.drain().get(0);

    assertThat(event.keys()).containsExactly("<b>");
    JsonNode command = json(event).path("commands").path(0);
    assertThat(command.path("op").asText()).isEqualTo("put");
    assertThat(command.path("key").asText()).isEqualTo("<b>");
    assertThat(command.path("value").asText()).isEqualTo("\u0000\n\"");
    assertThat(new String(event.json(), StandardCharsets.UTF_8)).doesNotContain("\n");
  }

  @Test
  void aUsersCommandIsReportedLikeOthers() {
    collector.watched(true, true);
    Command sent = new Command.Authorized(new Principal("ann", 1), false, put("a", "1"));
    NodeControls.publish(
        events, new NodeEvent.EntriesApplied("n1", 5, List.of(entry(List.of(sent)))));
    assertThat(collector.drain().get(0).keys()).containsExactly("a");
  }

  @Test
  void aNoOpIsReportedAsSuch() {
    collector.watched(true, true);
    NodeControls.publish(events, new NodeEvent.EntriesApplied("n1", 5, List.of(new byte[0])));
    assertThat(json(collector.drain().get(0)).path("noOp").asBoolean()).isTrue();
  }

  private void accept(long slot) {
    ProtocolEvent step =
        new ProtocolEvent.EntryAccepted(new Entry(slot, new Ballot(1, "n1", 1), new byte[10]));
    NodeControls.publish(events, new NodeEvent.Protocol("n1", Role.ACCEPTOR, step));
  }

  /** Applies a write without a vote, as a node does while its acceptor is down. */
  private void write(long slot) {
    learner(new ProtocolEvent.SlotsApplied(slot, slot));
    NodeControls.publish(
        events, new NodeEvent.EntriesApplied("n1", slot, List.of(entry(List.of(put("a", "1"))))));
  }

  private void learner(ProtocolEvent step) {
    NodeControls.publish(events, new NodeEvent.Protocol("n1", Role.LEARNER, step));
  }

  private void stop() {
    NodeControls.publish(
        events, new NodeEvent.RoleStopped("n1", Role.ACCEPTOR, Duration.ofSeconds(1)));
  }

  private static byte[] entry(List<Command> commands) {
    List<SessionCommand> all =
        commands.stream()
            .map(command -> new SessionCommand(1, new SessionId(1, 0), 1, 0, command))
            .toList();
    return EntryCodec.encode(1, List.of(BatchCodec.encode(1, "n1", all)));
  }

  private static Command put(String key, String value) {
    return new Command.Put(
        key.getBytes(StandardCharsets.UTF_8),
        value.getBytes(StandardCharsets.UTF_8),
        Command.Condition.NONE,
        false);
  }

  private static JsonNode json(StreamEvent event) {
    try {
      return Json.mapper().readTree(event.json());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
