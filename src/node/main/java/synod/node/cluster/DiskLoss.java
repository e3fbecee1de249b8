package synod.node.cluster;

import org.jspecify.annotations.Nullable;
import synod.node.config.NodeConfig;

/**
 * The messages for the operator of an acceptor that has lost its promises and votes.
 *
 * @param isRolledBack whether the data directory is an older copy, as opposed to empty
 */
record DiskLoss(NodeConfig config, @Nullable String clusterId, boolean isRolledBack) {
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
    String advice =
        config.usesEtcdFlags()
            ? "Check --data-dir, and restart with the member's latest data. If that data is lost,"
                + " run \"etcdctl member remove\" and \"etcdctl member add\" at another member,"
                + " then start with the flags that etcdctl prints and an empty --data-dir"
            : "Check the path, and restart with the node's latest data. If that data is lost,"
                + " restart with synod.storage.after-disk-loss = learn, and run"
                + " \"scripts/client member replace "
                + config.self().name()
                + "\"";
    return description() + ". " + advice;
  }
}
