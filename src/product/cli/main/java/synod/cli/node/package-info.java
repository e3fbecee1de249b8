/**
 * Commands that run, initialize and restore one node.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.node;
