/**
 * Histories of clients' operations and outcomes, and the checker that decides whether they are
 * linearizable. Independent of Synod's own code: it accepts histories of any key-value store with
 * etcd's revisions. {@link synod.lab.history.OperationHistory} holds a history in memory, {@link
 * synod.lab.history.HistoryWriter} records one to a file, {@link
 * synod.lab.check.LinearizabilityChecker} and {@link synod.lab.check.HistoryFiles} check them.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.check;
