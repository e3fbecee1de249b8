package synod.paxos;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives random tests the same input in every run. As a hook, it covers every jqwik property. It
 * repeats the class in {@code test-seeds}, so that Maven can test this module alone.
 */
public final class Seeds implements AroundPropertyHook {
  /**
   * The seed with which a test begins. The nightly run draws another one, as {@code -Dtest.seed}.
   */
  public static final long FIRST = Long.getLong("test.seed", 1);

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    if (context.attributes().seed().isEmpty()) {
      context.attributes().setSeed(Long.toString(FIRST));
    }
    return property.execute();
  }

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }
}
