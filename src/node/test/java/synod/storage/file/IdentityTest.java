package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.paxos.InvariantViolation;
import synod.paxos.acceptor.Formation.Standing;

class IdentityTest {
  /** The allowed transitions: for each standing, the standings that may follow it. */
  private static final Map<Standing, Set<Standing>> NEXT =
      Map.of(
          Standing.UNFORMED,
          Set.of(
              Standing.FORMING,
              Standing.JOINED,
              Standing.MEMBER,
              Standing.DATA_LOST,
              Standing.LEARNER),
          Standing.FORMING,
          Set.of(Standing.MEMBER),
          Standing.JOINED,
          Set.of(Standing.MEMBER),
          Standing.MEMBER,
          Set.of(Standing.DATA_LOST),
          Standing.DATA_LOST,
          Set.of(Standing.MEMBER),
          Standing.LEARNER,
          Set.of(Standing.MEMBER));

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(Standing.class)
  void onlyLegalStepsAreTaken(Standing from) {
    for (Standing to : Standing.values()) {
      Identity identity = create();
      identity.advance(from, "c1");
      if (to == from || NEXT.get(from).contains(to)) {
        identity.advance(to, null);
        assertThat(identity.standing()).isEqualTo(to);
        assertThat(read().standing()).isEqualTo(to);
      } else {
        assertThatThrownBy(() -> identity.advance(to, null)).isInstanceOf(InvariantViolation.class);
        assertThat(identity.standing()).isEqualTo(from);
        assertThat(read().standing()).isEqualTo(from);
      }
    }
  }

  /**
   * Other nodes rely on the promises stored on the old disk, so the node's name alone must not
   * identify an acceptor.
   */
  @Test
  void whoeverLostSomethingHasAnotherDisk() {
    Identity identity = create();
    String disk = identity.disk();
    identity.advance(Standing.FORMING, "c1");
    identity.advance(Standing.MEMBER, "c1");
    assertThat(read().disk()).isEqualTo(disk);

    identity.advance(Standing.DATA_LOST, null);
    assertThat(identity.disk()).isNotEqualTo(disk);
    assertThat(read().disk()).isEqualTo(identity.disk());
  }

  @Test
  void lostDataIsRecordedUnderTheNameThatOlderBuildsUse() throws IOException {
    create().advance(Standing.DATA_LOST, "c1");

    assertThat(Files.readString(directory.resolve("identity"))).contains("standing=FORGOTTEN\n");
    assertThat(read().standing()).isEqualTo(Standing.DATA_LOST);
  }

  @Test
  void theClustersIdIsAddedOnceAndNeverChanges() {
    Identity identity = create();
    identity.advance(Standing.FORMING, null);
    assertThat(read().clusterId()).isEmpty();
    identity.advance(Standing.FORMING, "c1");
    assertThat(read().clusterId()).contains("c1");
    assertThatThrownBy(() -> identity.advance(Standing.MEMBER, "c2"))
        .isInstanceOf(InvariantViolation.class);
    assertThat(identity.clusterId()).contains("c1");
    assertThat(read().standing()).isEqualTo(Standing.FORMING);
    identity.advance(Standing.MEMBER, "c1");
    assertThat(read().clusterId()).contains("c1");
  }

  @Test
  void noMemberIsWithoutACluster() {
    Identity identity = create();
    assertThatThrownBy(() -> identity.advance(Standing.MEMBER, null))
        .isInstanceOf(InvariantViolation.class);
  }

  private Identity create() {
    return Identity.create(directory, "synod", "n1");
  }

  private Identity read() {
    return Identity.read(directory, "synod", "n1");
  }
}
