/** Commands that run, initialize and restore one node. */
package synod.cli.node;
