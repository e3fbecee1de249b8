/**
 * Finds out who a caller is, and which requests and web pages it may use.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access.users;

import org.jspecify.annotations.NullMarked;
