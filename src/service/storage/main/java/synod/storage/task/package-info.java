/**
 * The failures of a node's background tasks.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage.task;
