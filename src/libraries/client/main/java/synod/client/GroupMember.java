package synod.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A live member of a {@link GroupMembership group}. */
public final class GroupMember {
  private final String id;
  private final String payload;
  private final long token;

  /** Creates a member, for example for a test of a listener. */
  public GroupMember(String id, String payload, long token) {
    this.id = id;
    this.payload = payload;
    this.token = token;
  }

  /** Returns the ID with which the member joined. */
  public String id() {
    return id;
  }

  /** Returns the text that the member has published. */
  public String payload() {
    return payload;
  }

  /**
   * Returns the revision at which the member joined. It increases each time that a member with this
   * ID joins, so it can fence the member's earlier instances.
   */
  public long token() {
    return token;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GroupMember that
        && id.equals(that.id)
        && payload.equals(that.payload)
        && token == that.token;
  }

  @Override
  public int hashCode() {
    return Objects.hash(id, payload, token);
  }

  @Override
  public String toString() {
    return "GroupMember[id=" + id + ", payload=" + payload + ", token=" + token + "]";
  }
}
