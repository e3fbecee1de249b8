/**
 * Assembles a node's server from {@link synod.access} and the two APIs, {@link synod.api.http} and
 * {@link synod.api.etcd}.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.server;

import org.jspecify.annotations.NullMarked;
