/**
 * Configures Logback for the commands and their nodes. Start with {@link
 * synod.cli.logback.Logging}.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.cli.logback;

import org.jspecify.annotations.NullMarked;
