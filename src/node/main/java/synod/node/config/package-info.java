/** Reads and validates a node's configuration. */
package synod.node.config;
