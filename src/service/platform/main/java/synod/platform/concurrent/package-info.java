/**
 * Helpers for concurrent code.
 *
 * <p>Internal API: may change in any release.
 */
package synod.platform.concurrent;
