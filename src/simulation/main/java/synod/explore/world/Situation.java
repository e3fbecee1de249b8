package synod.explore.world;

import java.util.Arrays;

/** The global state of the model, unpacked so that it can be modified. */
public final class Situation {
  public final AcceptorSubstate[] blocks;
  public final int[] proposers;
  public SharedSubstate header;

  public Situation(AcceptorSubstate[] blocks, int[] proposers, SharedSubstate header) {
    this.blocks = blocks;
    this.proposers = proposers;
    this.header = header;
  }

  public static Situation first(World world) {
    AcceptorSubstate[] blocks = new AcceptorSubstate[world.acceptors()];
    Arrays.fill(blocks, AcceptorSubstate.FIRST);
    return new Situation(
        blocks,
        new int[] {RoleTransitionCache.ROOT, RoleTransitionCache.ROOT},
        SharedSubstate.first(world));
  }

  Situation with(SharedSubstate changed) {
    return new Situation(blocks.clone(), proposers.clone(), changed);
  }
}
