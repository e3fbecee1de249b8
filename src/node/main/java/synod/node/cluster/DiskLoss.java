package synod.node.cluster;

import synod.node.config.NodeConfig;

/**
 * The messages for the operator of an acceptor that has lost its promises and votes.
 *
 * @param isRolledBack whether the data directory is an older copy, as opposed to empty
 */
record DiskLoss(NodeConfig config, String clusterId, boolean isRolledBack) {
  String description() {
    return "the data directory "
        + config.dataDirectory()
        + (isRolledBack
            ? " is an older copy of itself: other acceptors have seen a later state, with promises"
                + " and votes that are missing here"
            : " is empty, but the cluster has formed (id "
                + clusterId
                + "): this acceptor has lost its data");
  }

  /** Returns the description of the data loss, followed by the operator's options. */
  String withAdvice() {
    return description()
        + ". Put "
        + (isRolledBack ? "the latest directory" : "its directory")
        + " back, or let it go on as a learner, with synod.storage.after-disk-loss = learn, and"
        + " have its disk admitted by \"synod member replace "
        + config.self().name()
        + "\"";
  }
}
