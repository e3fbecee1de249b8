/**
 * Reads and validates a node's configuration.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.config;
