/** The protocols of a node's actors. */
package synod.node.message;
