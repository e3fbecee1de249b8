package synod.client;

/**
 * A live member of a {@link GroupMembership group}.
 *
 * @param payload the text that the member has published
 * @param token the revision at which the member joined. It increases each time that a member with
 *     this ID joins, so it can fence the member's earlier instances
 */
public record GroupMember(String id, String payload, long token) {}
