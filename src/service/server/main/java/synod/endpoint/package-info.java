/**
 * Assembles a node's server from {@link synod.server} and the two APIs, {@link synod.http} and
 * {@link synod.etcd}.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.endpoint;

import org.jspecify.annotations.NullMarked;
