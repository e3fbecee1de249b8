/**
 * The Auth, Cluster and Maintenance services of the etcd API.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.admin.etcd;

import org.jspecify.annotations.NullMarked;
