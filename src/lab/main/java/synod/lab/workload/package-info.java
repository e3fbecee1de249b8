/**
 * Shared parts of programs that run clients against a cluster and check the result: clients with
 * retries and a recorded history, the nodes' status, an audit of their disks, and the report.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.workload;
