/**
 * Helpers for text that people type, which the node and the commands share.
 *
 * <p>Internal API: may change in any release.
 */
package synod.platform.text;
