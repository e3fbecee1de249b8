/**
 * HTTP handlers for status, events and the live page.
 *
 * <p>Internal API: may change in any release.
 */
package synod.http.live;
