/** HTTP handlers for status, events and the live page. */
package synod.http.live;
