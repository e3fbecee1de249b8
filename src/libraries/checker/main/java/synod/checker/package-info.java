/**
 * Histories of client operations and their outcomes, and the checker that decides whether a history
 * is linearizable. The checker is independent of Synod's own code and accepts histories of any
 * key-value store with etcd-style revisions. {@link synod.checker.history.OperationHistory} holds a
 * history in memory, and {@link synod.checker.history.HistoryWriter} records one to a file. {@link
 * synod.checker.LinearizabilityChecker} and {@link synod.checker.HistoryFiles} check histories.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.checker;

import org.jspecify.annotations.NullMarked;
