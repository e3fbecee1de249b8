/** Batching, sessions, failover and connections of the Java client. */
package synod.client.internal;
