/**
 * Spring Boot's auto-configuration for Synod: the properties, the client, the embedded replica, and
 * the integrations with optional libraries.
 *
 * <p>Internal API: may change in any release.
 */
package synod.spring.autoconfigure;
