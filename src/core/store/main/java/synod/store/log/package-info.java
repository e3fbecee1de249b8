/**
 * The contents of a log entry and their encoding.
 *
 * <p>Internal API: may change in any release.
 */
package synod.store.log;
