/** The failures that callers of the Java client handle. */
package synod.client.exception;
