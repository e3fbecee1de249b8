package synod.access.serving;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import synod.membership.Member;
import synod.model.internal.Command;
import synod.paxos.Role;
import synod.store.MemberAttributes;

class PublishedMembersTest {
  private static final PublishedMembers.Attributes A =
      new PublishedMembers.Attributes(List.of("http://a:2379"), true);
  private static final PublishedMembers.Attributes B =
      new PublishedMembers.Attributes(List.of("http://b:2379"), false);

  private final Command.SetMemberAttributes first =
      new PublishedMembers(MemberAttributes.NONE, "cluster").with("n1", A, List.of());

  private static PublishedMembers after(Command.SetMemberAttributes command, String cluster) {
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
  void synodsClientsLearnOnlyAddressesThatServeThem() {
    PublishedMembers both = after(after(first, "cluster").with("n2", B, List.of()), "cluster");
    assertThat(both.httpAddress(node("n1", 0), "http")).contains("a:2379");
    assertThat(both.httpAddress(node("n1", 0), "https")).isEmpty();
    assertThat(both.httpAddress(node("n2", 2379), "http")).isEmpty();
    assertThat(both.httpAddress(node("n3", 0), "http")).isEmpty();
    assertThat(both.httpAddress(node("n3", 8081), "http")).contains("peer:8081");
  }

  private static Member node(String name, int clientPort) {
    return new Member(name, "peer", 2380, clientPort, Set.of(Role.GATEWAY));
  }

  @Test
  void aRestoredClusterDoesNotShowTheMembersOfItsBackup() {
    assertThat(after(first, "restored").of("n1")).isEmpty();
  }
}
