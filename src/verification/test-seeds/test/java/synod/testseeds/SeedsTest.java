package synod.testseeds;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.PerProperty;
import net.jqwik.api.lifecycle.PropertyExecutionResult;

class SeedsTest {
  @Property(tries = 1)
  @PerProperty(ExpectsTheFirstSeed.class)
  boolean aPropertyWithoutASeedOfItsOwnGetsTheFixedOne(@ForAll long any) {
    return false; // Only a failure reports its seed.
  }

  static final class ExpectsTheFirstSeed implements PerProperty.Lifecycle {
    @Override
    public PropertyExecutionResult onFailure(PropertyExecutionResult result) {
      assertThat(result.seed()).contains(Long.toString(Seeds.FIRST));
      return result.mapToSuccessful();
    }
  }
}
