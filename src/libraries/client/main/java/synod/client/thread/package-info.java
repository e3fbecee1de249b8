/**
 * The client's clock, timers and callback threads.
 *
 * <p>Internal API: may change in any release.
 */
package synod.client.thread;
