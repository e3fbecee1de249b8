/** The HTTP server and its routes. */
package synod.http;
