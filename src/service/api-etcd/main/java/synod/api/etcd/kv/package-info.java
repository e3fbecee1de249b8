/**
 * The KV and Lease services of the etcd API.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.api.etcd.kv;

import org.jspecify.annotations.NullMarked;
