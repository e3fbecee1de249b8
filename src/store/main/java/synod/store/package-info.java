/** The replicated state machine: it applies log entries and compares replicas. */
package synod.store;
