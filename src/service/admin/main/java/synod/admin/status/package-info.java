/**
 * A node's status and the cluster's health as JSON, which the commands read too.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.admin.status;

import org.jspecify.annotations.NullMarked;
