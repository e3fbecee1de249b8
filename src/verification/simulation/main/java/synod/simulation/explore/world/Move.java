package synod.simulation.explore.world;

/**
 * A transition made by one role from a given global state.
 *
 * @param inputs the role's inputs in order; only the last input has effects that other roles can
 *     observe
 */
public record Move(GlobalState before, boolean ofAcceptor, int actor, int[] inputs) {}
