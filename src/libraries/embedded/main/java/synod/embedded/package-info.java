/** Runs a replica of the store inside an application; see {@link synod.embedded.SynodReplica}. */
@NullMarked
package synod.embedded;

import org.jspecify.annotations.NullMarked;
