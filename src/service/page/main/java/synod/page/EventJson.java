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
    if (event instanceof ProtocolEvent.EntryAccepted accepted) {
      Entry entry = accepted.entry();
      draft.slots(entry.slot(), entry.slot()).ballot(entry.ballot());
      json.put("bytes", entry.value().length);
      json.put("writes", Descriptions.writes(entry.value()).orElse(null));
      return "accepted";
    } else if (event instanceof ProtocolEvent.SlotChosen chosen) {
      draft.slots(chosen.slot(), chosen.slot()).ballot(chosen.ballot());
      names(json.putArray("acceptedBy"), chosen.acceptedBy());
      json.put("bytes", chosen.bytes()).put("micros", chosen.micros());
      return "chosen";
    } else if (event instanceof ProtocolEvent.SlotsApplied applied) {
      draft.slots(applied.from(), applied.upTo());
      return "applied";
    } else if (event instanceof ProtocolEvent.PreCampaignStarted) {
      return "leader-missed";
    } else if (event instanceof ProtocolEvent.CampaignStarted campaign) {
      draft.ballot(campaign.ballot());
      json.put("fromSlot", campaign.from());
      return "prepare";
    } else if (event instanceof ProtocolEvent.PromiseSent promise) {
      draft.ballot(promise.ballot());
      return "promised";
    } else if (event instanceof ProtocolEvent.LeaderElected elected) {
      draft.ballot(elected.ballot());
      names(json.putArray("promisedBy"), elected.promisedBy());
      json.put("fromSlot", elected.from()).put("recoverUpTo", elected.recoverUpTo());
      return "elected";
    } else if (event instanceof ProtocolEvent.SteppedDown down) {
      draft.ballot(down.ballot());
      json.put("reason", down.reason());
      return "stepped-down";
    } else if (event instanceof ProtocolEvent.LeaderObserved leader) {
      draft.ballot(leader.ballot());
      return "follows";
    } else if (event instanceof ProtocolEvent.BallotRejected rejected) {
      draft.ballot(rejected.ballot());
      json.put("promised", text(rejected.promised()));
      return "rejected";
    } else if (event instanceof ProtocolEvent.CatchingUp behind) {
      json.put("fromSlot", behind.from()).put("peer", behind.peer());
      return "catching-up";
    }
    return storage(event, draft);
  }

  private static @Nullable String storage(ProtocolEvent event, Draft draft) {
    ObjectNode json = draft.json;
    if (event instanceof ProtocolEvent.EntriesTrimmed trimmed) {
      json.put("belowSlot", trimmed.below());
      return "trimmed";
    } else if (event instanceof ProtocolEvent.SnapshotTaken taken) {
      json.put("snapshotSlot", taken.slot()).put("bytes", taken.bytes());
      return "snapshot-taken";
    } else if (event instanceof ProtocolEvent.SnapshotFetchStarted started) {
      json.put("snapshotSlot", started.slot()).put("bytes", started.bytes());
      json.put("kept", started.writtenBytes()).put("peer", started.peer());
      return "snapshot-fetched";
    } else if (event instanceof ProtocolEvent.SnapshotFetchAborted aborted) {
      json.put("snapshotSlot", aborted.slot()).put("peer", aborted.peer());
      json.put("reason", shown(aborted.reason()));
      return "snapshot-dropped";
    } else if (event instanceof ProtocolEvent.SnapshotInstalled installed) {
      json.put("snapshotSlot", installed.slot());
      return "snapshot-installed";
    }
    return null;
  }

  private static @Nullable String own(NodeEvent event, Draft draft) {
    ObjectNode json = draft.json;
    if (event instanceof NodeEvent.RoleStopped stopped) {
      json.put("role", stopped.role().label()).put("downtimeMillis", stopped.downtime().toMillis());
      return "role-stopped";
    } else if (event instanceof NodeEvent.RoleFailed failed) {
      json.put("role", failed.role().label()).put("reason", shown(failed.reason()));
      return "role-failed";
    } else if (event instanceof NodeEvent.RoleFailedPermanently failed) {
      json.put("role", failed.role().label()).put("reason", shown(failed.reason()));
      return "role-failed-permanently";
    } else if (event instanceof NodeEvent.RoleResumed resumed) {
      json.put("role", resumed.role().label()).put("life", resumed.generation());
      return "role-up";
    } else if (event instanceof NodeEvent.Formed formed) {
      json.put("clusterId", formed.clusterId());
      return "formed";
    } else if (event instanceof NodeEvent.Repaired repaired) {
      json.put("repair", repaired.kind().label());
      return "repaired";
    } else if (event instanceof NodeEvent.MembershipChanged changed) {
      names(json.putArray("members"), changed.members());
      names(json.putArray("unreachable"), changed.unreachable());
      return "members";
    } else if (event instanceof NodeEvent.SpaceChanged space) {
      json.put("low", space.low());
      return "space";
    } else if (event instanceof NodeEvent.QuotaExceeded quota) {
      names(json.putArray("at"), quota.at());
      return "quota";
    } else if (event instanceof NodeEvent.SnapshotFailed failed) {
      json.put("reason", shown(failed.reason()));
      return "snapshot-failed";
    } else if (event instanceof NodeEvent.VersionRaised raised) {
      json.put("version", raised.version());
      return "version-raised";
    } else if (event instanceof NodeEvent.StateDiffers differs) {
      names(json.putArray("from"), differs.from());
      return "state-differs";
    }
    return null;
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
