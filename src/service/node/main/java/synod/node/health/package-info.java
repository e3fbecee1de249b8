/**
 * What a node displays: its status, load, health and events. The roles write to these classes, but
 * never read them.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.health;
