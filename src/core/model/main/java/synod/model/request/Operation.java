package synod.model.request;

import java.util.Objects;
import synod.model.internal.Command;
import synod.model.internal.Query;

/** An operation that a client requests from a gateway. */
public sealed interface Operation {
  /** A write, which is replicated through the log. */
  record Write(Command command) implements Operation {
    public Write {
      Objects.requireNonNull(command, "command");
    }
  }

  /** A query, which does not go through the log. */
  sealed interface Read extends Operation {
    Query query();
  }

  /** A linearizable read: it sees every write that was acknowledged before it arrived. */
  record LinearizableRead(Query query) implements Read {
    public LinearizableRead {
      Objects.requireNonNull(query, "query");
    }
  }

  /**
   * A read of the local replica's current state, which may be out of date. A newly started node
   * serves such reads only after it has caught up with a quorum.
   *
   * @param minRevision the revision that the replica must reach before it answers; 0 to answer
   *     immediately
   */
  record StaleRead(Query query, long minRevision) implements Read {
    public StaleRead {
      Objects.requireNonNull(query, "query");
    }
  }
}
