/**
 * Histories of client operations and their outcomes, and the checker that decides whether a history
 * is linearizable. The checker is independent of Synod's own code and accepts histories of any
 * key-value store with etcd-style revisions. {@link synod.lab.history.OperationHistory} holds a
 * history in memory, and {@link synod.lab.history.HistoryWriter} records one to a file. {@link
 * synod.lab.check.LinearizabilityChecker} and {@link synod.lab.check.HistoryFiles} check histories.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.lab.check;

import org.jspecify.annotations.NullMarked;
