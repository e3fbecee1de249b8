/**
 * The commands of the log, the queries of the store, their results, permissions and limits.
 *
 * <p>Internal API: may change in any release.
 */
package synod.model.internal;
