/**
 * The RPC layer, which handles gRPC and JSON calls and their flow control.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.api.etcd.rpc;

import org.jspecify.annotations.NullMarked;
