package synod.store.log;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.SessionId;
import synod.model.request.FieldCodec;
import synod.model.request.KvCommandCodec;

/**
 * Encodes a batch: the commands that a gateway submits to the log together. The gateway encodes a
 * batch once, and it is treated as opaque bytes until a state machine decodes it.
 */
public final class BatchCodec {
  private static final int VERSION = 1;

  /**
   * The format version of a batch that contains a {@link Command.ChangeMembers}. A separate version
   * lets the first byte identify such a batch.
   */
  private static final int VERSION_WITH_CHANGE = 2;

  // How a command's session is encoded: absent, explicit, or the same as the previous command's.
  private static final int NO_SESSION = 0;
  private static final int SESSION = 1;
  private static final int SAME_SESSION = 2;

  private BatchCodec() {}

  /**
   * A gateway's commands, in the order in which they are applied.
   *
   * @param incarnation distinguishes restarts of the same gateway
   * @param gateway the name of the gateway's node
   */
  public record Batch(long incarnation, String gateway, List<SessionCommand> commands) {
    public Batch {
      Objects.requireNonNull(gateway, "origin");
      commands = List.copyOf(commands);
    }
  }

  /** Encodes a {@link Batch}. */
  public static byte[] encode(long incarnation, String gateway, List<SessionCommand> commands) {
    ByteWriter to = ByteWriter.sharing(expectedSize(commands));
    to.oneByte(hasChange(commands) ? VERSION_WITH_CHANGE : VERSION);
    to.varint(incarnation).string(gateway).varint(commands.size());
    SessionId last = null;
    for (SessionCommand command : commands) {
      write(to, command, last);
      last = command.session();
    }
    return to.toBytes();
  }

  /**
   * @throws CodecException if the bytes are not a valid batch
   */
  public static Batch decode(byte[] bytes) {
    return read(new ByteReader(bytes));
  }

  /** Whether an encoded batch holds a {@link Command.ChangeMembers}. */
  static boolean changesMembers(byte[] batch) {
    return batch.length > 0 && batch[0] == VERSION_WITH_CHANGE;
  }

  private static boolean hasChange(List<SessionCommand> commands) {
    for (SessionCommand sent : commands) {
      if (sent.command() instanceof Command.ChangeMembers) {
        return true;
      }
    }
    return false;
  }

  static Batch read(ByteReader from) {
    int version = from.version(VERSION, VERSION_WITH_CHANGE, "a batch of commands");
    long incarnation = from.varint();
    String gateway = from.string();
    SessionId[] last = {null};
    List<SessionCommand> commands =
        from.list(
            reader -> {
              SessionCommand command = read(reader, last[0]);
              last[0] = command.session();
              return command;
            });
    from.end();
    if (hasChange(commands) != (version == VERSION_WITH_CHANGE)) {
      throw from.malformed("a batch of version " + version + " with other commands");
    }
    return new Batch(incarnation, gateway, commands);
  }

  private static void write(ByteWriter to, SessionCommand command, @Nullable SessionId last) {
    to.varint(command.tag());
    if (command.session() == null) {
      to.oneByte(NO_SESSION);
    } else if (command.session().equals(last)) {
      to.oneByte(SAME_SESSION);
    } else {
      to.oneByte(SESSION);
      FieldCodec.writeSessionId(to, command.session());
    }
    // Encode the acknowledged sequence number relative to the command's sequence number, because
    // the difference is always small.
    to.varint(command.sequence()).varint(command.sequence() - command.acknowledged());
    KvCommandCodec.writeCommand(to, command.command());
  }

  private static SessionCommand read(ByteReader from, @Nullable SessionId last) {
    long tag = from.varint();
    SessionId session = readSession(from, last);
    long sequence = from.varint();
    long acknowledged = sequence - from.varint();
    Command command = KvCommandCodec.readCommand(from);
    if (!SessionCommand.fit(session, command)) {
      throw from.malformed("a command without its session, or a session where there is none yet");
    }
    return new SessionCommand(tag, session, sequence, acknowledged, command);
  }

  private static @Nullable SessionId readSession(ByteReader from, @Nullable SessionId last) {
    int kind = from.oneByte();
    if (kind == SESSION) {
      return FieldCodec.readSessionId(from);
    }
    if (kind > SAME_SESSION || (kind == SAME_SESSION && last == null)) {
      throw from.malformed("a command has the invalid session marker " + kind);
    }
    return kind == SAME_SESSION ? last : null;
  }

  private static int expectedSize(List<SessionCommand> commands) {
    int size = 64;
    for (SessionCommand sent : commands) {
      size += 32 + Math.min(sent.command().payloadBytes(), ByteWriter.SHARED_BYTES);
    }
    return size;
  }

  /**
   * Checks that replicas that support feature levels up to {@code known} can apply a batch. Call
   * this method before proposing the batch, because a batch that cannot be applied stops all
   * replicas.
   *
   * @throws CodecException if such replicas cannot apply the batch
   */
  public static void requireApplicable(byte[] batch, int known) {
    for (SessionCommand sent : read(ByteReader.withoutPayloads(batch)).commands()) {

      if (sent.command() instanceof Command.RaiseVersion raise) {
        FeatureLevel.requireKnown(raise.version(), known);
      }
    }
  }
}
