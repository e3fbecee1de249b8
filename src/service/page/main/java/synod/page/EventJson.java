package synod.page;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.Json;
import synod.model.internal.Command;
import synod.node.health.NodeEvent;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.ProtocolEvent;
import synod.store.log.BatchCodec;
import synod.store.log.Descriptions;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/**
 * Converts a node's events to the JSON format of {@code /v1/events}. The main kinds are:
 *
 * <ul>
 *   <li>Elections, with their ballot: leader-missed, prepare, elected, stepped-down and follows.
 *   <li>The progress of a slot, sampled above about 60 slots per second: promised, accepted,
 *       rejected, chosen, applied and commands.
 *   <li>The lifecycle of a role: role-stopped, role-up, role-failed and role-failed-permanently.
 *   <li>Changes of the cluster: formed, members, repaired and version-raised.
 *   <li>Alarms: space, quota and state-differs.
 * </ul>
 *
 * <p>A stream starts with hello, followed by recent elections and failures. Nodes that run with
 * {@code --verbose} add the events of the last 40 slots with writes.
 */
final class EventJson {
  /** Maximum number of commands shown per log entry. */
  private static final int COMMANDS_SHOWN = 8;

  /** Maximum number of characters shown of a key or value. */
  private static final int CHARACTERS_SHOWN = 64;

  private static final int REASON_SHOWN = 200;

  private EventJson() {}

  /**
   * @return null for events that aren't reported
   */
  static @Nullable StreamEvent of(NodeEvent event, long number) {
    Draft draft = new Draft();
    String kind = event instanceof NodeEvent.Protocol step ? step(step, draft) : own(event, draft);
    return kind == null ? null : draft.event(event.node(), number, kind);
  }

  /** The event for the commands of one log entry. */
  static StreamEvent commands(String node, long number, long slot, byte[] entry) {
    Draft draft = new Draft().slots(slot, slot);
    ArrayNode shown = draft.json.putArray("commands");
    int count = 0;
    if (!EntryCodec.isNoOp(entry)) {
      for (BatchCodec.Batch batch : EntryCodec.decode(entry).batches()) {
        for (SessionCommand command : batch.commands()) {
          if (count++ < COMMANDS_SHOWN) {
            describe(command.command(), batch.gateway(), shown.addObject(), draft.keys);
          }
        }
      }
    }
    draft.json.put("count", count);
    draft.json.put("writes", Descriptions.writes(entry).orElse(null));
    draft.json.put("noOp", count == 0);
    return draft.event(node, number, "commands");
  }

  /**
   * Whether an event says that its slot holds a client's write. It builds no tree, because it runs
   * for every slot.
   */
  static boolean namesWrites(StreamEvent event) {
    try (JsonParser json = Json.mapper().createParser(event.json())) {
      json.nextToken();
      for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
        if (json.nextToken() == JsonToken.VALUE_STRING && field.equals("writes")) {
          return true;
        }
        json.skipChildren();
      }
      return false;
    } catch (IOException e) {
      return false; // A peer's malformed event must not end the feed.
    }
  }

  /** The fields at the beginning of every event. The time is in microseconds since 1970. */
  static ObjectNode head(String kind, String node) {
    long now = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    return Json.mapper()
        .createObjectNode()
        .put("kind", kind)
        .put("node", node)
        .put("atMicros", now);
  }

  static @Nullable String text(Ballot ballot) {
    return ballot.equals(Ballot.NONE) ? null : ballot.toString();
  }

  private static @Nullable String step(NodeEvent.Protocol step, Draft draft) {
    ObjectNode json = draft.json;
    ProtocolEvent event = step.event();
    return switch (event) {
      case ProtocolEvent.EntryAccepted accepted -> {
        Entry entry = accepted.entry();
        draft.slots(entry.slot(), entry.slot()).ballot(entry.ballot());
        json.put("bytes", entry.value().length);
        json.put("writes", Descriptions.writes(entry.value()).orElse(null));
        yield "accepted";
      }
      case ProtocolEvent.SlotChosen chosen -> {
        draft.slots(chosen.slot(), chosen.slot()).ballot(chosen.ballot());
        names(json.putArray("acceptedBy"), chosen.acceptedBy());
        json.put("bytes", chosen.bytes()).put("micros", chosen.micros());
        yield "chosen";
      }
      case ProtocolEvent.SlotsApplied applied -> {
        draft.slots(applied.from(), applied.upTo());
        yield "applied";
      }
      case ProtocolEvent.PreCampaignStarted _ -> "leader-missed";
      case ProtocolEvent.CampaignStarted campaign -> {
        draft.ballot(campaign.ballot());
        json.put("fromSlot", campaign.from());
        yield "prepare";
      }
      case ProtocolEvent.PromiseSent promise -> {
        draft.ballot(promise.ballot());
        yield "promised";
      }
      case ProtocolEvent.LeaderElected elected -> {
        draft.ballot(elected.ballot());
        names(json.putArray("promisedBy"), elected.promisedBy());
        json.put("fromSlot", elected.from()).put("recoverUpTo", elected.recoverUpTo());
        yield "elected";
      }
      case ProtocolEvent.SteppedDown down -> {
        draft.ballot(down.ballot());
        json.put("reason", down.reason());
        yield "stepped-down";
      }
      case ProtocolEvent.LeaderObserved leader -> {
        draft.ballot(leader.ballot());
        yield "follows";
      }
      case ProtocolEvent.BallotRejected rejected -> {
        draft.ballot(rejected.ballot());
        json.put("promised", text(rejected.promised()));
        yield "rejected";
      }
      case ProtocolEvent.CatchingUp behind -> {
        json.put("fromSlot", behind.from()).put("peer", behind.peer());
        yield "catching-up";
      }
      case ProtocolEvent.EntriesTrimmed trimmed -> {
        json.put("belowSlot", trimmed.below());
        yield "trimmed";
      }
      case ProtocolEvent.SnapshotTaken taken -> {
        json.put("snapshotSlot", taken.slot()).put("bytes", taken.bytes());
        yield "snapshot-taken";
      }
      case ProtocolEvent.SnapshotFetchStarted started -> {
        json.put("snapshotSlot", started.slot()).put("bytes", started.bytes());
        json.put("kept", started.writtenBytes()).put("peer", started.peer());
        yield "snapshot-fetched";
      }
      case ProtocolEvent.SnapshotFetchAborted aborted -> {
        json.put("snapshotSlot", aborted.slot()).put("peer", aborted.peer());
        json.put("reason", shown(aborted.reason()));
        yield "snapshot-dropped";
      }
      case ProtocolEvent.SnapshotInstalled installed -> {
        json.put("snapshotSlot", installed.slot());
        yield "snapshot-installed";
      }
      case ProtocolEvent.LeaderDiskStalled _,
          ProtocolEvent.VotesCounted _,
          ProtocolEvent.AcceptorRecovered _,
          ProtocolEvent.MessagesRetransmitted _ ->
          null;
    };
  }

  private static @Nullable String own(NodeEvent event, Draft draft) {
    ObjectNode json = draft.json;
    return switch (event) {
      case NodeEvent.RoleStopped stopped -> {
        json.put("role", stopped.role().label())
            .put("downtimeMillis", stopped.downtime().toMillis());
        yield "role-stopped";
      }
      case NodeEvent.RoleFailed failed -> {
        json.put("role", failed.role().label()).put("reason", shown(failed.reason()));
        yield "role-failed";
      }
      case NodeEvent.RoleFailedPermanently failed -> {
        json.put("role", failed.role().label()).put("reason", shown(failed.reason()));
        yield "role-failed-permanently";
      }
      case NodeEvent.RoleResumed resumed -> {
        json.put("role", resumed.role().label()).put("life", resumed.generation());
        yield "role-up";
      }
      case NodeEvent.Formed formed -> {
        json.put("clusterId", formed.clusterId());
        yield "formed";
      }
      case NodeEvent.Repaired repaired -> {
        json.put("repair", repaired.kind().label());
        yield "repaired";
      }
      case NodeEvent.MembershipChanged changed -> {
        names(json.putArray("members"), changed.members());
        names(json.putArray("unreachable"), changed.unreachable());
        yield "members";
      }
      case NodeEvent.SpaceChanged space -> {
        json.put("low", space.low());
        yield "space";
      }
      case NodeEvent.QuotaExceeded quota -> {
        names(json.putArray("at"), quota.at());
        yield "quota";
      }
      case NodeEvent.SnapshotFailed failed -> {
        json.put("reason", shown(failed.reason()));
        yield "snapshot-failed";
      }
      case NodeEvent.VersionRaised raised -> {
        json.put("version", raised.version());
        yield "version-raised";
      }
      case NodeEvent.StateDiffers differs -> {
        names(json.putArray("from"), differs.from());
        yield "state-differs";
      }
      case NodeEvent.Protocol _,
          NodeEvent.EpochBegan _,
          NodeEvent.Tally _,
          NodeEvent.EntriesApplied _ ->
          null;
    };
  }

  private static void describe(Command sent, String gateway, ObjectNode json, Set<String> keys) {
    Command command = sent.unwrap();
    // For example, OPEN_SESSION becomes open-session.
    String op = command.kind().name().replace('_', '-').toLowerCase(Locale.ROOT);
    if (command instanceof Command.KeyWrite write) {
      json.put("op", write.condition().equals(Command.Condition.NONE) ? op : op + "-if");
      json.put("key", key(write.key(), keys));
      if (write.addsData()) {
        json.put("value", shown(write.value())).put("valueBytes", write.value().length);
      }
    } else {
      json.put("op", op);
    }
    json.put("gateway", gateway);
  }

  private static String key(byte[] key, Set<String> keys) {
    keys.add(new String(key, StandardCharsets.UTF_8));
    return shown(key);
  }

  private static String shown(String text) {
    return text.length() <= REASON_SHOWN ? text : text.substring(0, REASON_SHOWN) + "…";
  }

  private static String shown(byte[] bytes) {
    int length = Math.min(bytes.length, 4 * CHARACTERS_SHOWN);
    String text = new String(bytes, 0, length, StandardCharsets.UTF_8);
    return text.length() <= CHARACTERS_SHOWN && length == bytes.length
        ? text
        : text.substring(0, Math.min(text.length(), CHARACTERS_SHOWN)) + "…";
  }

  private static void names(ArrayNode to, Collection<String> names) {
    new TreeSet<>(names).forEach(to::add);
  }

  /** An event under construction. */
  private static final class Draft {
    private final ObjectNode json = Json.mapper().createObjectNode();
    private final Set<String> keys = new LinkedHashSet<>();
    private long from;
    private long upTo;

    private Draft slots(long first, long last) {
      from = first;
      upTo = last;
      json.put("slot", first);
      if (last > first) {
        json.put("upTo", last);
      }
      return this;
    }

    private void ballot(Ballot ballot) {
      json.put("ballot", text(ballot));
    }

    private StreamEvent event(String node, long number, String kind) {
      ObjectNode whole = head(kind, node).put("n", number);
      whole.setAll(json);
      return new StreamEvent(node, number, kind, from, upTo, Set.copyOf(keys), Json.bytes(whole));
    }
  }
}
