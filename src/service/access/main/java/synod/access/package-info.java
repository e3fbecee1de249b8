/**
 * The {@link synod.access.Store} that every API calls to read, write and watch keys. Start there.
 * {@link synod.access.LocalApi} is the same door for callers in the node's own JVM. The other
 * classes here hold the state of one request, and the subpackages hold what all requests share.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access;

import org.jspecify.annotations.NullMarked;
