/**
 * The HTTP server and its routes.
 *
 * <p>Internal API: may change in any release.
 */
package synod.http;
