package plain;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.embedded.SynodReplica;
import synod.junit.SynodExtension;

class ModuleTest {
  @RegisterExtension static final SynodExtension synod = SynodExtension.nodes(1);

  @Test
  void aClusterRunsOnTheModulePath() {
    assertTrue(SynodReplica.class.getModule().isNamed());
    synod.client().put("order", "two chairs").block();
  }
}
