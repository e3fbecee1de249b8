/**
 * Streams backups to clients of the HTTP API and of etcd's API.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.admin.backup;

import org.jspecify.annotations.NullMarked;
