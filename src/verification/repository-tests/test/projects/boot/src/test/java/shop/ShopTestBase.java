package shop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.junit.SynodCluster;
import synod.junit.SynodExtension;

/** Two subclasses share one application context, and therefore one cluster. */
@SpringBootTest
abstract class ShopTestBase {
  static final SynodCluster cluster = SynodCluster.start(1);
  @RegisterExtension static final SynodExtension synod = SynodExtension.of(cluster);

  @DynamicPropertySource
  static void store(DynamicPropertyRegistry registry) {
    registry.add("store.addresses", cluster::addresses);
  }

  @Autowired SynodClient store;

  @Test
  void theApplicationReachesAnEmptyStore() {
    assertThat(store.range(RangeQuery.prefix("order")).block().entries()).isEmpty();
    store.put("order", "two chairs").block();
  }
}
