/**
 * Logging that never blocks the thread that logs.
 *
 * <p>Internal API: may change in any release.
 */
package synod.logging;
