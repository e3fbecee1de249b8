/**
 * Streams a response from a pinned view, in slices whose memory is limited.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access.read;

import org.jspecify.annotations.NullMarked;
