/**
 * The IDs under which the client APIs present the cluster's nodes.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access.members;

import org.jspecify.annotations.NullMarked;
