/**
 * The HTTP client with which commands call the nodes, and its answers.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.http;
