/**
 * HTTP requests, responses, parameters and errors.
 *
 * <p>Internal API: may change in any release.
 */
package synod.http.io;
