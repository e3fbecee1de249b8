package synod.etcd.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.model.Command;
import synod.store.MemberAttributes;

class PublishedMembersTest {
  private static final PublishedMembers.Attributes A =
      new PublishedMembers.Attributes("a", List.of("http://a:2379"));
  private static final PublishedMembers.Attributes B =
      new PublishedMembers.Attributes("b", List.of());

  private final Command.Publish first =
      new PublishedMembers(MemberAttributes.NONE, "cluster").with("n1", A, List.of());

  private static PublishedMembers after(Command.Publish command, String cluster) {
    return new PublishedMembers(
        new MemberAttributes(command.from() + 1, command.attributes()), cluster);
  }

  @Test
  void aMemberKeepsItsAttributesUntilItIsRemoved() {
    PublishedMembers both = after(after(first, "cluster").with("n2", B, List.of()), "cluster");
    assertThat(both.of("n1")).contains(A);
    assertThat(both.of("n2")).contains(B);

    assertThat(after(both.with("n2", B, List.of("n1")), "cluster").of("n1")).isEmpty();
  }

  @Test
  void aRestoredClusterDoesNotShowTheMembersOfItsBackup() {
    assertThat(after(first, "restored").of("n1")).isEmpty();
  }
}
