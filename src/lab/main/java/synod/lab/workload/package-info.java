/**
 * Shared parts of programs that run clients against a cluster and check the result: clients with
 * retries and a recorded history, the nodes' status, and an audit of their disks.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.workload;
