/**
 * Batching, sessions, failover and connections of the Java client.
 *
 * <p>Internal API: may change in any release.
 */
package synod.client.internal;
