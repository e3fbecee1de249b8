package synod.client;

import java.util.List;
import java.util.Optional;

/**
 * The members of a {@link GroupMembership group} at one revision of the store.
 *
 * @param members the members in the order in which they joined, which is the same in all processes
 * @param self this process's element of {@code members}; empty if this process has not joined yet,
 *     has left, has lost its membership, or was replaced by a later member with its ID
 */
public record GroupView(List<GroupMember> members, Optional<GroupMember> self) {
  public GroupView {
    members = List.copyOf(members);
  }
}
