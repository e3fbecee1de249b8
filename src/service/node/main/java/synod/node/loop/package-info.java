/**
 * A node's two event loops, and the hand-over of tasks between them.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.loop;
