/** The exceptions thrown by the Java client. */
package synod.client.exception;
