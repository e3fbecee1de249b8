/** HTTP requests, responses, parameters and errors. */
package synod.http.io;
