/**
 * Coordination recipes built on the store: {@link synod.client.recipe.SynodLock}, {@link
 * synod.client.recipe.SynodReadWriteLock}, {@link synod.client.recipe.SynodSemaphore}, {@link
 * synod.client.recipe.GroupMembership}, {@link synod.client.recipe.LeaderElection}, {@link
 * synod.client.recipe.EphemeralKey}, {@link synod.client.recipe.ConnectionMonitor}, {@link
 * synod.client.recipe.PrefixCache}, {@link synod.client.recipe.TypedKeys} and {@link
 * synod.client.recipe.SharedCounter}. Locks and elections interoperate with the {@code lock} and
 * {@code elect} commands of {@code etcdctl}.
 */
@NullMarked
package synod.client.recipe;

import org.jspecify.annotations.NullMarked;
