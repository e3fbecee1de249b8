/**
 * Access to the internals of a client, for Synod's other modules.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.client.access;

import org.jspecify.annotations.NullMarked;
