/**
 * Reports a wrong configuration as one message instead of a stack trace.
 *
 * <p>Internal API: may change in any release.
 */
package synod.spring.diagnostics;
