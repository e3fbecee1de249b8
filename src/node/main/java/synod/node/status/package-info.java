/** The status and events that a node publishes to observers. */
package synod.node.status;
