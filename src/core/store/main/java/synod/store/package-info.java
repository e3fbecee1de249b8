/**
 * The replicated state machine, which applies log entries and compares replicas.
 *
 * <p>Internal API: may change in any release.
 */
package synod.store;
