package synod.client;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The members of a {@link GroupMembership group} at one revision of the store. */
public final class GroupView {

  private final List<GroupMember> members;
  private final Optional<GroupMember> self;

  /** Creates a view, for example for a test of a listener. */
  public GroupView(List<GroupMember> members, Optional<GroupMember> self) {
    this.members = List.copyOf(members);
    this.self = self;
  }

  /** Returns the members in the order in which they joined, which is the same in all processes. */
  public List<GroupMember> members() {
    return members;
  }

  /**
   * Returns this process's element of {@link #members}; empty if this process has not joined yet,
   * has left, has lost its membership, or was replaced by a later member with its ID.
   */
  public Optional<GroupMember> self() {
    return self;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GroupView that
        && members.equals(that.members)
        && self.equals(that.self);
  }

  @Override
  public int hashCode() {
    return Objects.hash(members, self);
  }

  @Override
  public String toString() {
    return "GroupView[members=" + members + ", self=" + self + "]";
  }
}
