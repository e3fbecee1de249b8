/** The settings of the Java client. */
package synod.client.config;
