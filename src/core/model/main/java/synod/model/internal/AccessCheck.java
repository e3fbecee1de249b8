package synod.model.internal;

import java.util.List;
import synod.model.KeyRange;

/**
 * Determines which keys a command or query accesses, and whether a user is permitted to access
 * them.
 */
record AccessCheck(AccessControl access, AccessControl.User user) {
  boolean maySend(Command command) {
    return switch (command) {
      case Command.KeyWrite write -> mayWrite(write);
      // Check both branches, as etcd does, because the choice of branch also reveals information.
      case Command.Transact(Transaction transaction) -> mayDo(transaction);
      case Command.Compact _,
          Command.GrantLease _,
          Command.RenewLeases _,
          Command.RevokeLease _,
          Command.OpenSession _,
          Command.KeepAlive _,
          Command.CloseSession _ ->
          true;
      case Command.Internal _ -> false;
    };
  }

  private boolean mayRead(KeyRange range) {
    return access.covers(user, range, false);
  }

  private boolean mayWrite(KeyRange range) {
    return access.covers(user, range, true);
  }

  /**
   * A conditional write also requires read permission, because its outcome reveals information
   * about the key.
   */
  private boolean mayWrite(Command.KeyWrite write) {
    KeyRange range = KeyRange.of(write.key());
    boolean reads = write.wantPrevious() || !(write.condition() instanceof Command.Condition.None);
    return mayWrite(range) && (!reads || mayRead(range));
  }

  private boolean mayDo(Transaction transaction) {
    return transaction.comparisons().stream().allMatch(each -> mayRead(each.range()))
        && mayDo(transaction.success())
        && mayDo(transaction.failure());
  }

  private boolean mayDo(List<Transaction.Step> steps) {
    return steps.stream().allMatch(this::mayDo);
  }

  private boolean mayDo(Transaction.Step step) {
    return switch (step) {
      case Transaction.Put put -> {
        KeyRange range = KeyRange.of(put.key());
        yield mayWrite(range) && (!put.wantPrevious() || mayRead(range));
      }
      case Transaction.Delete delete ->
          mayWrite(delete.range()) && (!delete.wantPrevious() || mayRead(delete.range()));
      case Transaction.Read read -> mayRead(read.selection().range());
      case Transaction.NestedTransaction nested -> mayDo(nested.transaction());
    };
  }

  boolean mayAsk(Query query) {
    return switch (query) {
      case Query.Get get -> mayRead(KeyRange.of(get.key()));
      case Query.Range range -> mayRead(range.selection().range());
      case Query.ListChanges list -> mayRead(list.keys());
      case Query.Revisions revisions -> mayRead(revisions.keys());
      case Query.GetLease _, Query.ListLeases _, Query.OfCluster _ -> true;
      case Query.ListSessions _ -> false;
    };
  }
}
