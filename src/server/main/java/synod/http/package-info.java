/**
 * The HTTP server and its routes.
 *
 * <p>Internal API: may change in any release, except for {@link synod.http.HttpEndpoint}.
 */
package synod.http;
