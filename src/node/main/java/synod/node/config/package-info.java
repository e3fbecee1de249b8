/**
 * Reads and validates a node's configuration.
 *
 * <p>Internal API: may change in any release, except for {@link
 * synod.node.config.ConfigurationException} and {@link synod.node.config.StartException}.
 */
package synod.node.config;
