/**
 * The etcd v3 API, served as gRPC and JSON on one port, so that etcd clients can use Synod. This
 * package accesses the store in the same way as {@link synod.http}, and the two packages share the
 * server and its memory budgets.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.etcd;

import org.jspecify.annotations.NullMarked;
