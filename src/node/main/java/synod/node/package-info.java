/** Starts and stops a replica. {@link synod.node.Synod} is the entry point. */
package synod.node;
