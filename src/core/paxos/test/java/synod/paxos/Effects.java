package synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Filters a role's effects by type, for use in assertions. */
public final class Effects {
  /**
   * Test settings with simple values: election timeouts of 100 to 200 ms and retransmission after
   * 10 ms.
   */
  public static final PaxosSettings SETTINGS = settings(2, 100, 1_000);

  /** A value inspector for tests, in which a value such as {@code end 3} ends epoch 3. */
  public static final ValueInspector VALUES =
      (value, epoch) -> Arrays.equals(value, value("end " + epoch));

  private Effects() {}

  public static PaxosSettings settings(int pipelineDepth, int maxBatchBytes, int partBytes) {
    return new PaxosSettings(
        Duration.ofMillis(20),
        Duration.ofMillis(100),
        Duration.ofMillis(200),
        Duration.ofMillis(10),
        pipelineDepth,
        maxBatchBytes,
        partBytes);
  }

  public static long millis(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }

  public static byte[] value(String text) {
    return text.getBytes(java.nio.charset.StandardCharsets.UTF_8);
  }

  public static Ballot ballot(long round, String proposer) {
    return new Ballot(round, proposer, 7);
  }

  /** Returns the messages that are sent immediately, without waiting for a write. */
  public static List<Effect.Send> sends(List<? extends Effect> effects) {
    return only(effects, Effect.Send.class);
  }

  /** Returns the messages of the given type that are sent immediately. */
  public static <M extends Message> List<M> messages(
      List<? extends Effect> effects, Class<M> kind) {
    return sends(effects).stream()
        .map(Effect.Send::message)
        .flatMap(message -> kind.isInstance(message) ? Stream.of(kind.cast(message)) : null)
        .toList();
  }

  /** Returns the recipients of the messages of the given type that are sent immediately. */
  public static List<String> receivers(
      List<? extends Effect> effects, Class<? extends Message> kind) {
    return sends(effects).stream()
        .filter(send -> kind.isInstance(send.message()))
        .map(Effect.Send::node)
        .toList();
  }

  /** Returns the single {@link Effect.Persist} among the effects. */
  public static Effect.Persist persist(List<Effect> effects) {
    List<Effect.Persist> writes = only(effects, Effect.Persist.class);
    assertThat(writes).as("writes in %s", effects).hasSize(1);
    return writes.get(0);
  }

  public static <E extends ProtocolEvent> List<E> events(
      List<? extends Effect> effects, Class<E> kind) {
    return only(effects, Effect.Publish.class).stream()
        .map(Effect.Publish::event)
        .flatMap(event -> kind.isInstance(event) ? Stream.of(kind.cast(event)) : null)
        .toList();
  }

  /** The values that are to be applied, in order, as text. */
  public static List<String> applied(List<Effect> effects) {
    List<String> values = new ArrayList<>();
    for (Effect.Apply apply : only(effects, Effect.Apply.class)) {
      apply
          .values()
          .forEach(value -> values.add(new String(value, java.nio.charset.StandardCharsets.UTF_8)));
    }
    return values;
  }

  public static <E> List<E> only(List<?> all, Class<E> kind) {
    return all.stream().filter(kind::isInstance).map(kind::cast).toList();
  }
}
