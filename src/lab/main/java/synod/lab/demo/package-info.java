/**
 * The demo: five nodes, concurrent clients and chaos.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.demo;
