/**
 * Synod's own HTTP API and its routes.
 *
 * <p>Internal API: may change in any release.
 */
package synod.http;
