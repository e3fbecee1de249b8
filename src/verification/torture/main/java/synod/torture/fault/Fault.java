package synod.torture.fault;

import java.util.function.Function;
import synod.torture.machine.FaultKind;

/**
 * A type of fault that can be injected temporarily into the test cluster, with new random
 * parameters each time.
 *
 * @param variant a short name for the variant; empty if this kind of fault has only one variant
 * @param action starts the fault on a healthy cluster, calls {@link Injection#hold} once, and ends
 *     the fault. Any lasting change must be one that the nodes can tolerate permanently. The nodes
 *     may still need time to recover when the action returns.
 */
public record Fault(FaultKind kind, String variant, Function<Injection, Effect> action) {
  /**
   * The observed effect of a fault.
   *
   * @param evidence observations that show the effect or its absence
   */
  public record Effect(boolean occurred, String evidence) {}

  public String label() {
    return variant.isEmpty() ? kind.label() : kind.label() + ": " + variant;
  }
}
