package synod.simulation.explore.world;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Configuration;

/**
 * Encodes the state of a role as bytes, such that two roles with the same encoding always behave
 * identically. Reflection finds every field of every Synod object; only the fields listed here,
 * each with a reason, are skipped. Objects of unknown types are rejected, so that a new field
 * cannot be overlooked.
 */
public final class Encoder {
  /**
   * Fields that are not encoded, because they cannot affect behavior while the model's clock is
   * stopped.
   */
  static final Set<String> LEFT_OUT =
      Set.of(
          // These fields are constant during an exploration, except for the log, which is encoded
          // separately.
          "GatedAcceptor.node",
          "GatedAcceptor.settings",
          "GatedAcceptor.log",
          "LogOverlay.log",
          "LogOverlay.partBytes",
          "ProposerContext.node",
          "ProposerContext.incarnation",
          "ProposerContext.values",
          "PiecewisePhase1.values",
          "PipelinedPhase2.values",
          "ProposerContext.settings",
          "ProposerContext.assemble",
          "Phase1.quorums",
          "PiecewisePhase1.quorums",
          "Phase2.quorums",
          "PipelinedPhase2.quorums",
          "PipelinedPhase2.settings",
          "PipelinedPhase2.startTerm",
          "PipelinedPhase2.assemble",
          "FetchingLearner.log",
          "FetchingLearner.values",
          // References to the proposer's context, which is encoded only once.
          "FollowerState.context",
          "CandidateState.context",
          "LeaderState.context",
          "LeadershipTransfer.context",
          // A reference to the leader's phase 2, which is encoded only once.
          "ChosenNotices.phase2",
          // These fields decide only when a message is sent, and whom it asks. In a world with
          // learners, every notice, vote and applied value is sent at once.
          "ChosenNotices.pending",
          "ChosenNotices.awaited",
          "LeaderState.sharing",
          "FetchingLearner.catchUp",
          "FetchingLearner.source",
          "FetchingLearner.reports",
          "FetchingLearner.reportedUpTo",
          // Only a world with learners asks for these reports, and it encodes the answer instead.
          "GatedAcceptor.reports",
          // Exploration does not model the progress reports of other learners.
          "LeaderState.prefixAvailableAt",
          "LeaderState.lacksPrefix",
          "LeaderState.startedAt",
          // A reference to the wait of the latest phase 1. No acceptor needs witnesses.
          "ProposerContext.witnessWait",
          // No disk is low on space.
          "FetchingLearner.space",
          // In a small model, the size of the pending writes stays far below the limit.
          "GatedAcceptor.pendingBytes",
          // Exploration does not model pre-campaigns.
          "GatedAcceptor.contact",
          "ProposerContext.postponedSince",
          // Time values are irrelevant, because no timer fires unless the explorer triggers it.
          "PipelinedPhase2.timeouts",
          "FollowerState.since",
          "ProposerContext.timeouts",
          "FollowerState.deadline",
          "CandidateState.deadline",
          "FollowerState.checkAt",
          "CandidateState.retransmitAt",
          "Recovery.retransmitAt",
          "LeaderState.heartbeatAt",
          "InFlight.startedAt",
          "InFlight.interval",
          "InFlight.retransmitAt",
          // Used only for logging.
          "ProposerContext.cause",
          // Write ids are arbitrary, so they are encoded relative to the id of the first write in
          // flight.
          "GatedAcceptor.lastWrite",
          "ProposerContext.lastWrite",
          "CandidateState.write",
          // These fields number heartbeats, select a handover target, and track silent acceptors.
          // Only a world with learners has those, and it encodes what each acceptor was asked.
          "ProposerContext.nonce",
          "LeaderState.contacts",
          "LeadershipTransfer.contacts",
          // Used only to compare heartbeats. A leader's own ballot is also part of its phase 2
          // state.
          "ProposerContext.leader");

  /** Fields that hold a write id. */
  static final Set<String> WRITES = Set.of("PendingWrite.id", "Persist.id");

  /**
   * The field that holds the highest round that a proposer has seen. This round affects only the
   * next campaign, and only if it exceeds the proposer's own round.
   */
  static final String HEARD_OF = "ProposerContext.highestSeen";

  /**
   * Fields that hold a configuration. Only the epoch is encoded, because it determines the rest of
   * the configuration.
   */
  static final Set<String> EPOCHS =
      Set.of(
          "EpochGate.configuration",
          "FetchingLearner.configuration",
          "ProposerContext.configuration");

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return fields(type);
        }
      };

  private final long firstWrite;

  private Encoder(long firstWrite) {
    this.firstWrite = firstWrite;
  }

  /**
   * @param firstWrite the id of the first write in flight, or 0 if there is none
   */
  public static byte[] encode(long firstWrite, Object... parts) {
    return new Encoder(firstWrite).bytes(Arrays.asList(parts));
  }

  /** All fields of a class, including the fields that are not encoded. */
  static List<Field> fields(Class<?> type) {
    List<Field> found = new ArrayList<>();
    for (Class<?> at = type; at != null && at != Object.class; at = at.getSuperclass()) {
      for (Field field : at.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          field.setAccessible(true);
          found.add(field);
        }
      }
    }
    return found;
  }

  static String name(Field field) {
    return field.getDeclaringClass().getSimpleName() + "." + field.getName();
  }

  private byte[] bytes(Object value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream to = new DataOutputStream(bytes)) {
      write(value, to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private void write(Object value, DataOutputStream to) throws IOException {
    if (value == null) {
      to.writeByte('0');
    } else if (value instanceof Long || value instanceof Integer) {
      to.writeByte('#');
      to.writeLong(((Number) value).longValue());
    } else if (value instanceof Boolean || value instanceof String || value instanceof Enum<?>) {
      to.writeByte('"');
      to.writeUTF(value.toString());
    } else if (value instanceof byte[] array) {
      to.writeByte('b');
      writeBytes(array, to);
    } else if (value instanceof Map<?, ?> map) {
      to.writeByte('m');
      writeSorted(map.entrySet().stream().map(this::pair).toList(), to);
    } else if (value instanceof Set<?> set) {
      to.writeByte('s');
      writeSorted(set.stream().map(this::bytes).toList(), to);
    } else if (value instanceof Collection<?> list) {
      to.writeByte('l');
      to.writeInt(list.size());
      for (Object element : list) {
        write(element, to);
      }
    } else if (value.getClass().getName().startsWith("synod.")) {
      to.writeByte('{');
      to.writeUTF(value.getClass().getSimpleName());
      for (Field field : FIELDS.get(value.getClass())) {
        writeField(value, field, to);
      }
    } else {
      throw new IllegalStateException("cannot encode a " + value.getClass().getName());
    }
  }

  private byte[] pair(Map.Entry<?, ?> entry) {
    return bytes(Arrays.asList(entry.getKey(), entry.getValue()));
  }

  private void writeField(Object owner, Field field, DataOutputStream to) throws IOException {
    String name = name(field);
    if (LEFT_OUT.contains(name)) {
      return;
    }
    Object value = get(field, owner);
    if (WRITES.contains(name)) {
      write((long) value - firstWrite, to);
    } else if (EPOCHS.contains(name)) {
      write(((Configuration) value).epoch(), to);
    } else if (name.equals(HEARD_OF)) {
      long heard = ((Ballot) value).round();
      write(heard > roundOf(owner) ? heard : 0L, to);
    } else {
      write(value, to);
    }
  }

  private static long roundOf(Object context) {
    return FIELDS.get(context.getClass()).stream()
        .filter(field -> name(field).equals("ProposerContext.round"))
        .mapToLong(field -> (long) get(field, context))
        .findFirst()
        .orElseThrow();
  }

  private static Object get(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void writeSorted(List<byte[]> parts, DataOutputStream to) throws IOException {
    List<byte[]> sorted = new ArrayList<>(parts);
    sorted.sort(Arrays::compare);
    to.writeInt(sorted.size());
    for (byte[] part : sorted) {
      writeBytes(part, to);
    }
  }

  private static void writeBytes(byte[] array, DataOutputStream to) throws IOException {
    to.writeInt(array.length);
    to.write(array);
  }
}
