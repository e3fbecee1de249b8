package synod.simulation.base;

import java.util.List;
import java.util.TreeSet;
import synod.model.bytes.CodecException;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/** Formats messages for a readable trace, with values decoded. */
public final class TraceFormatter {
  private TraceFormatter() {}

  public static String of(Message message) {
    if (message instanceof Message.Accept accept) {
      return "Accept %s slot %d %s"
          .formatted(accept.ballot(), accept.slot(), value(accept.value()));
    } else if (message instanceof Message.Promise promise) {
      return "Promise %s from %d %s%s"
          .formatted(
              promise.ballot(),
              promise.from(),
              promise.entries().stream().map(TraceFormatter::entry).toList(),
              promise.next() == 0 ? "" : " next " + promise.next());
    } else if (message instanceof Message.AcceptedEntries held) {
      return "AcceptedEntries " + held.entries().stream().map(TraceFormatter::entry).toList();
    } else if (message instanceof Message.ChosenHere here) {
      return "ChosenHere %d %s".formatted(here.slot(), value(here.value()));
    } else if (message instanceof Message.ChosenValues values) {
      return "ChosenValues from %d %s"
          .formatted(values.from(), values.values().stream().map(TraceFormatter::value).toList());
    } else if (message instanceof Message.SnapshotPart part) {
      return "SnapshotPart %d at %d, %d B"
          .formatted(part.snapshot().slot(), part.offset(), part.bytes().length);
    } else if (message instanceof Message.Submit submit) {
      return "Submit %d %s".formatted(submit.id(), commands(submit.commands()));
    }
    return message.toString();
  }

  /**
   * Formats an event with its node names sorted, because their order otherwise differs between JVM
   * runs.
   */
  public static String of(ProtocolEvent event) {
    if (event instanceof ProtocolEvent.LeaderElected elected) {
      return new ProtocolEvent.LeaderElected(
              elected.ballot(),
              elected.from(),
              elected.recoverUpTo(),
              new TreeSet<>(elected.promisedBy()))
          .toString();
    } else if (event instanceof ProtocolEvent.SlotChosen chosen) {
      return new ProtocolEvent.SlotChosen(
              chosen.slot(),
              chosen.ballot(),
              new TreeSet<>(chosen.acceptedBy()),
              chosen.bytes(),
              chosen.micros())
          .toString();
    }
    return event.toString();
  }

  private static String entry(Entry entry) {
    return entry.slot() + "@" + entry.ballot() + " " + value(entry.value());
  }

  private static String value(byte[] value) {
    if (EntryCodec.isNoOp(value)) {
      return "(no-op)";
    }
    try {
      return EntryCodec.decode(value).batches().stream()
          .map(TraceFormatter::batch)
          .toList()
          .toString();
    } catch (CodecException notAnEntry) {
      return value.length + " B";
    }
  }

  private static String commands(byte[] commands) {
    return batch(BatchCodec.decode(commands));
  }

  private static String batch(BatchCodec.Batch batch) {
    List<String> all = batch.commands().stream().map(TraceFormatter::command).toList();
    return batch.gateway() + all;
  }

  private static String command(SessionCommand sent) {
    return sent.session() + "#" + sent.sequence() + " " + Payloads.describe(sent.command());
  }
}
