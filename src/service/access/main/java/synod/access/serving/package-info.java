/**
 * What the APIs of one node share besides the store: its resources, its readiness and its published
 * addresses.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access.serving;

import org.jspecify.annotations.NullMarked;
