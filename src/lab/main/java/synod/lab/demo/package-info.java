/**
 * The demo, which runs concurrent clients against five nodes while faults are injected.
 *
 * <p>Internal API: may change in any release.
 */
package synod.lab.demo;
