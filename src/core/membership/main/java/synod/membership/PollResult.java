package synod.membership;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The members and their reports.
 *
 * @param members the latest epoch that the polling node has heard of; null if it has no cluster
 * @param reports the reports of the members that have answered, including the polling node, by name
 */
public record PollResult(@Nullable Members members, SortedMap<String, PeerReport> reports) {}
