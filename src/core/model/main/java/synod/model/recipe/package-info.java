/**
 * The keys of the client's recipes, and the rules that decide who holds a lock. The client and the
 * nodes share them, so that a node reports the holders on which the clients act.
 *
 * <p>Internal API: may change in any release.
 */
@NullMarked
package synod.model.recipe;

import org.jspecify.annotations.NullMarked;
