/**
 * Code shared by the programs that run clients against a cluster and check the results. It includes
 * clients that retry and record a history, node status queries, disk audits and the run report.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.teaching.workload;

import org.jspecify.annotations.NullMarked;
