package synod.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.http.admin.AdminRoutes;
import synod.http.admin.Metrics;
import synod.http.io.Problem;
import synod.server.SharedResources;
import synod.testsupport.Allocation;

class RoutesIT {
  @Test
  void theCostOfRoutingIsLinearInThePath(@TempDir Path directory) throws Exception {
    OneNode node = new OneNode(directory);
    try {
      SharedResources shared = node.resources();
      Routes routes = AdminRoutes.withStore(shared, new Metrics(), null, null);
      String path = "/".repeat(32_000);
      Runnable find =
          () -> assertThatThrownBy(() -> routes.find("GET", path)).isInstanceOf(Problem.class);
      find.run(); // The first call loads classes.

      assertThat(Allocation.of(find)).isLessThan(30L * path.length());
    } finally {
      node.close();
    }
  }
}
