/**
 * Calls over gRPC and JSON, with flow control.
 *
 * <p>Internal API: may change in any release.
 */
package synod.etcd.rpc;
