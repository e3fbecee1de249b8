/**
 * The etcd v3 API, served as gRPC and JSON on one port, so that etcd clients can use Synod. It
 * translates each call for the {@link synod.access.Store}.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.api.etcd;

import org.jspecify.annotations.NullMarked;
