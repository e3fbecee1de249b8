package synod.simulation.explore.world;

import java.util.Arrays;

/** The global state of the model, unpacked so that it can be modified. */
public final class GlobalState {
  public final AcceptorSubstate[] blocks;
  public final int[] proposers;
  public SharedSubstate header;

  public GlobalState(AcceptorSubstate[] blocks, int[] proposers, SharedSubstate header) {
    this.blocks = blocks;
    this.proposers = proposers;
    this.header = header;
  }

  public static GlobalState first(World world) {
    AcceptorSubstate[] blocks = new AcceptorSubstate[world.acceptors()];
    Arrays.fill(blocks, AcceptorSubstate.FIRST);
    return new GlobalState(
        blocks,
        new int[] {RoleTransitionCache.ROOT, RoleTransitionCache.ROOT},
        SharedSubstate.first(world));
  }

  GlobalState with(SharedSubstate changed) {
    return new GlobalState(blocks.clone(), proposers.clone(), changed);
  }
}
