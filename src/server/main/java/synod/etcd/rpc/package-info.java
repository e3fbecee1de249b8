/** Calls over gRPC and JSON, with flow control. */
package synod.etcd.rpc;
