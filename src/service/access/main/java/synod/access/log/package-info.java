/**
 * The logs of requests: the audit log, the log of slow requests, and the verbose log.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.access.log;

import org.jspecify.annotations.NullMarked;
