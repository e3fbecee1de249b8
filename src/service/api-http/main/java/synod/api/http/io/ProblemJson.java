package synod.api.http.io;

import org.jspecify.annotations.Nullable;

/**
 * The fields of a {@link Problem}'s body that the commands read.
 *
 * @param detail the error message
 * @param currentRevision the revision of a key whose condition has failed; null if the key does not
 *     exist, and for other problems
 */
public record ProblemJson(String detail, @Nullable Long currentRevision) {}
