package synod.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.checker.KeyModel.Op;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.checker.history.ObservedKey;
import synod.checker.history.Response;
import synod.checker.search.Interval;

/**
 * Infers what happened to a key's puts with unknown outcomes, using the operations that saw their
 * values.
 *
 * <ul>
 *   <li>If exactly one put wrote a value, and an operation saw that value at a revision, then the
 *       put took effect at that revision, before the operation returned. The put is treated as
 *       acknowledged at that time.
 *   <li>If no operation saw the value, the value is irrelevant, and such puts are interchangeable.
 *       They may still have taken effect, which a failed condition can reveal.
 * </ul>
 *
 * <p>The inferred outcomes do not change whether the history is linearizable, but they make the
 * search much smaller.
 */
final class UnknownPutResolver {
  private final Map<Bytes, Integer> writers = new HashMap<>();
  private final Map<Bytes, Sighting> sightings = new HashMap<>();
  private final Set<Bytes> seen = new HashSet<>();
  private @Nullable Bytes anyUnseen;

  /**
   * The earliest observation of a value together with its revision.
   *
   * @param before the position in the history at which the observing operation returned
   */
  private record Sighting(long revision, int before) {}

  UnknownPutResolver(KeyState initial, List<Interval<Op>> operations) {
    if (!initial.absent()) {
      writers.put(initial.value(), 1);
    }
    for (Interval<Op> each : operations) {
      if (each.operation().operation() instanceof Invocation.Put put) {
        writers.merge(put.value(), 1, Integer::sum);
      }
      ObservedKey reported = each.operation().seen();
      if (reported != null && !reported.absent()) {
        seen.add(reported.value());
        if (reported.modRevision() != Response.UNREPORTED) {
          sightings.merge(
              reported.value(),
              new Sighting(reported.modRevision(), each.end()),
              (a, b) -> a.before() <= b.before() ? a : b);
        }
      }
    }
  }

  List<Interval<Op>> applyTo(List<Interval<Op>> operations) {
    List<Interval<Op>> known = new ArrayList<>(operations.size());
    operations.forEach(each -> known.add(known(each)));
    return known;
  }

  private Interval<Op> known(Interval<Op> each) {
    if (each.operation().outcome() != null
        || !(each.operation().operation() instanceof Invocation.Put put)) {
      return each;
    }
    Sighting sighting = sightings.get(put.value());
    if (sighting != null
        && writers.getOrDefault(put.value(), 0) == 1
        && sighting.before() > each.call()) {
      Op applied = new Op(put, new Response.Applied(sighting.revision()));
      return new Interval<>(applied, each.call(), sighting.before(), each.source());
    }
    if (!seen.contains(put.value())) {
      anyUnseen = anyUnseen == null ? put.value() : anyUnseen;
      Invocation any = new Invocation.Put(put.key(), anyUnseen, put.condition());
      return new Interval<>(new Op(any, null), each.call(), each.end(), each.source());
    }
    return each;
  }
}
