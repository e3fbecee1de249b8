/**
 * The Watch service of the etcd API.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.api.etcd.watch;

import org.jspecify.annotations.NullMarked;
