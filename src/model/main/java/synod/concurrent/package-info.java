/**
 * Helpers for code that uses futures.
 *
 * <p>Internal API: may change in any release.
 */
package synod.concurrent;
