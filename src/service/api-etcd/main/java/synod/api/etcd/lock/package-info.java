/**
 * The Lock and Election services of the etcd API.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.api.etcd.lock;

import org.jspecify.annotations.NullMarked;
