/**
 * Coordination recipes built on the store: {@link synod.client.recipe.Lock}, {@link
 * synod.client.recipe.LeaderElection}, {@link synod.client.recipe.Cache} and {@link
 * synod.client.recipe.Counter}. Locks and elections interoperate with the {@code lock} and {@code
 * elect} commands of {@code scripts/client} and {@code etcdctl}.
 */
@NullMarked
package synod.client.recipe;

import org.jspecify.annotations.NullMarked;
