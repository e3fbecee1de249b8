package synod.explore.world;

/**
 * A move of one role from a state of the world.
 *
 * @param inputs the role's inputs in order; only the last input has effects that other roles can
 *     observe
 */
public record Move(Situation before, boolean ofAcceptor, int actor, int[] inputs) {}
