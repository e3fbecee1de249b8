package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.testsupport.DownstreamBuild;
import synod.testsupport.Repository;

@Tag("etcd")
@Tag("alone")
class EtcdSuitesIT {
  @Test
  void theFastPartOfEtcdsOwnTestsPasses() throws Exception {
    assumeTrue(
        Files.exists(Path.of("/usr/share/gocode/src/go.etcd.io/etcd")),
        "needs the Debian package golang-etcd-server-dev");

    assertThat(
            DownstreamBuild.run(
                Repository.ROOT, "env", "SYNOD_BUILD=never", "scripts/dev/etcd-suites", "fast"))
        .contains("passed grpc ");
  }
}
