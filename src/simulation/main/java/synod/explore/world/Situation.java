package synod.explore.world;

import java.util.Arrays;

/** The global state of the model, unpacked so that it can be modified. */
public final class Situation {
  public final Block[] blocks;
  public final int[] proposers;
  public Header header;

  public Situation(Block[] blocks, int[] proposers, Header header) {
    this.blocks = blocks;
    this.proposers = proposers;
    this.header = header;
  }

  public static Situation first(World world) {
    Block[] blocks = new Block[world.acceptors()];
    Arrays.fill(blocks, Block.FIRST);
    return new Situation(blocks, new int[] {Machine.ROOT, Machine.ROOT}, Header.first(world));
  }

  Situation with(Header changed) {
    return new Situation(blocks.clone(), proposers.clone(), changed);
  }
}
