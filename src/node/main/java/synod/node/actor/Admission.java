package synod.node.actor;

import java.util.Optional;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.runtime.NodeContext;

/**
 * Refuses writes that exceed this node's settings. These checks come before the log, because their
 * result may differ between nodes.
 */
final class Admission {
  private final NodeContext node;

  Admission(NodeContext node) {
    this.node = node;
  }

  /** Returns the refusal of an operation; empty if it is admitted. */
  Optional<Outcome> refusal(Operation operation) {
    if (!(operation instanceof Operation.Write write)) {
      return Optional.empty();
    }
    return node.config()
        .admission()
        .requests()
        .checkSize(write.command())
        .map(problem -> new Outcome.Refused(Outcome.Reason.INVALID, problem));
  }
}
