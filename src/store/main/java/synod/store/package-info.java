/**
 * The replicated state machine: it applies log entries and compares replicas.
 *
 * <p>Internal API: may change in any release.
 */
package synod.store;
