/**
 * Encodes etcd messages of any length from a view, as protobuf or as JSON.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.api.etcd.stream;

import org.jspecify.annotations.NullMarked;
