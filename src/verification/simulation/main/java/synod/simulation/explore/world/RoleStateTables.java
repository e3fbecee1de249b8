package synod.simulation.explore.world;

/**
 * The proposers and acceptors of the model being explored, with all the states and messages
 * discovered so far.
 */
public final class RoleStateTables {
  public static final int PROPOSER_BITS = 14;

  public final World world;
  public final boolean alike;
  public final Messages messages = new Messages();
  public final RoleTransitionCache acceptors;
  public final RoleTransitionCache[] proposers = new RoleTransitionCache[2];

  /**
   * @param alike whether states that differ only by the acceptors' names count as one
   */
  public RoleStateTables(World world, Mutant mutant, boolean alike) {
    this.world = world;
    // If the epochs have different members, the acceptors are not interchangeable.
    this.alike = alike && !world.has(World.Option.CHANGE);
    acceptors =
        new RoleTransitionCache(Integer.MAX_VALUE, () -> new AcceptorRole(world, mutant, messages));
    for (int place = 0; place < 2; place++) {
      int p = place;
      proposers[p] =
          new RoleTransitionCache(
              1 << PROPOSER_BITS, () -> new ProposerRole(p, world, mutant, messages));
    }
  }

  /** Whether neither proposer's state refers to a specific acceptor. */
  public boolean isBlind(GlobalState at) {
    return proposers[0].isBlind(at.proposers[0]) && proposers[1].isBlind(at.proposers[1]);
  }

  RoleTransitionCache.ReachedState acceptor(AcceptorSubstate block) {
    return acceptors.state(block.local());
  }

  RoleTransitionCache.ReachedState proposer(GlobalState at, int place) {
    return proposers[place].state(at.proposers[place]);
  }
}
