package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.access.serving.SharedResources;
import synod.admin.http.Metrics;
import synod.api.http.Routes;
import synod.api.http.io.Problem;
import synod.server.ClientServer;
import synod.server.OneNode;
import synod.testsupport.Allocation;

class RoutesIT {
  @Test
  void theCostOfRoutingIsLinearInThePath(@TempDir Path directory) throws Exception {
    OneNode node = new OneNode(directory);
    try {
      SharedResources shared = node.resources();
      Routes routes = ClientServer.routes(shared, new Metrics(), null, null);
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
