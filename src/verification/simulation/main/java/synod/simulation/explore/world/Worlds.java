package synod.simulation.explore.world;

import java.util.List;
import java.util.stream.Stream;
import synod.simulation.explore.world.World.Option;

/** The predefined model configurations that the model checker explores. */
public final class Worlds {
  /**
   * The smallest world in which a leader must omit a reported vote: one ballot proposes a change,
   * another uses a later slot, and a third hears of both.
   */
  public static final World CONTESTED_CHANGE =
      World.of(
          "contested-change", 2, 2, 1, Option.CHANGE, Option.CHANGE_OF_THREE, Option.CHANGE_OF_ALL);

  /** The configurations that are small enough to be explored in every test run. */
  public static final List<World> SMALL =
      List.of(
          World.of("duel", 1, 2, 1),
          World.of("two-slots", 2, 1, 1),
          World.of("parts", 2, 1, 1, Option.PARTS),
          World.of("refusals", 1, 1, 1, Option.REFUSALS),
          World.of("votes", 1, 1, 1, Option.VOTES),
          World.of("slow-disks", 1, 1, 1, Option.SLOW_WRITES).crashes(1, 1),
          World.of("replaced", 2, 1, 1, Option.CHANGE),
          World.of("moved", 2, 1, 1, Option.CHANGE, Option.CHANGE_OF_ALL),
          World.of("two-by-two", 2, 1, 1, Option.CHANGE, Option.CHANGE_OF_ALL, Option.TWO_BY_TWO));

  /** The smallest world in which a chosen slot follows one that only a follower has learned. */
  public static final World FOLLOWER_FIRST =
      World.of("follower-first", 2, 1, 1, Option.LEARNERS).crashes(0, 0);

  /** The smallest world in which a leader vouches for an acceptor that lacks a proposal. */
  public static final World SILENT_ACCEPTOR =
      World.of("silent-acceptor", 2, 1, 1, Option.LEARNERS, Option.ALL_REPORT, Option.SILENCE)
          .crashes(0, 0);

  /** The smallest world in which a deposed leader gives a read a slot. */
  public static final World FALLBACK =
      World.of("fallback", 2, 1, 1, Option.LEARNERS, Option.ALL_REPORT, Option.FALLBACK)
          .crashes(0, 0);

  /** The configurations with learners and reads. */
  public static final List<World> LEARNING = List.of(FALLBACK, SILENT_ACCEPTOR, FOLLOWER_FIRST);

  private static final List<World> LARGE =
      List.of(
          World.of("long-duel", 1, 2, 2),
          World.of("long-refusals", 1, 2, 2, Option.REFUSALS),
          World.of("two-slots-votes", 2, 1, 1, Option.VOTES),
          World.of("all-heard", 1, 1, 1, Option.SLOW_WRITES, Option.REFUSALS, Option.VOTES)
              .crashes(1, 1),
          World.of("two-slots-three-campaigns", 2, 2, 1),
          World.of("long-parts", 2, 2, 1, Option.PARTS),
          World.of("slow-duel", 1, 2, 1, Option.SLOW_WRITES).crashes(1, 1),
          World.of("slow-two-slots", 2, 1, 1, Option.SLOW_WRITES).crashes(1, 1),
          World.of("two-slots-four-campaigns", 2, 2, 2),
          World.of("long-replaced", 2, 2, 1, Option.CHANGE),
          World.of("long-moved", 2, 2, 1, Option.CHANGE, Option.CHANGE_OF_ALL),
          World.of(
              "long-two-by-two", 2, 2, 1, Option.CHANGE, Option.CHANGE_OF_ALL, Option.TWO_BY_TWO),
          CONTESTED_CHANGE);

  public static final List<World> ALL =
      Stream.of(SMALL, LEARNING, LARGE).flatMap(List::stream).toList();

  private Worlds() {}
}
