/**
 * Recorded operations and their file format.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.history;
