/**
 * The faults of a torture run, and their schedule.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.fault;
