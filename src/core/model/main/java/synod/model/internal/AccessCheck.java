package synod.model.internal;

import java.util.List;
import synod.model.KeyRange;

/**
 * Determines which keys a command or query accesses, and whether a user is permitted to access
 * them.
 */
record AccessCheck(AccessControl access, AccessControl.User user)
    implements Command.Visitor<Boolean> {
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

  @Override
  public Boolean put(Command.Put put) {
    return mayWrite(put);
  }

  @Override
  public Boolean delete(Command.Delete delete) {
    return mayWrite(delete);
  }

  /** Check both branches, as etcd does, because the choice of branch also reveals information. */
  @Override
  public Boolean transact(Command.Transact transact) {
    return mayDo(transact.transaction());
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
    if (step instanceof Transaction.Put put) {
      KeyRange range = KeyRange.of(put.key());
      return mayWrite(range) && (!put.wantPrevious() || mayRead(range));
    }
    if (step instanceof Transaction.Delete delete) {
      return mayWrite(delete.range()) && (!delete.wantPrevious() || mayRead(delete.range()));
    }
    if (step instanceof Transaction.Read read) {
      return mayRead(read.selection().range());
    }
    return mayDo(((Transaction.NestedTransaction) step).transaction());
  }

  // Commands that any user may send

  @Override
  public Boolean compact(Command.Compact compact) {
    return true;
  }

  @Override
  public Boolean grantLease(Command.GrantLease grant) {
    return true;
  }

  @Override
  public Boolean renewLeases(Command.RenewLeases renewal) {
    return true;
  }

  @Override
  public Boolean revokeLease(Command.RevokeLease revocation) {
    return true;
  }

  @Override
  public Boolean openSession(Command.OpenSession open) {
    return true;
  }

  @Override
  public Boolean keepAlive() {
    return true;
  }

  @Override
  public Boolean closeSession() {
    return true;
  }

  // Commands that only nodes may send

  @Override
  public Boolean setAccess(Command.SetAccess change) {
    return false;
  }

  @Override
  public Boolean authorized(Command.Authorized authorized) {
    return false;
  }

  @Override
  public Boolean setMemberAttributes(Command.SetMemberAttributes change) {
    return false;
  }

  @Override
  public Boolean changeMembers(Command.ChangeMembers change) {
    return false;
  }

  @Override
  public Boolean raiseVersion(Command.RaiseVersion raise) {
    return false;
  }

  @Override
  public Boolean reportState(Command.ReportState report) {
    return false;
  }

  @Override
  public Boolean tick() {
    return false;
  }

  boolean mayAsk(Query query) {
    if (query instanceof Query.Get get) {
      return mayRead(KeyRange.of(get.key()));
    }
    if (query instanceof Query.Range range) {
      return mayRead(range.selection().range());
    }
    if (query instanceof Query.ListChanges list) {
      return mayRead(list.keys());
    }
    if (query instanceof Query.Revisions revisions) {
      return mayRead(revisions.keys());
    }
    return query instanceof Query.GetLease
        || query instanceof Query.ListLeases
        || query instanceof Query.OfCluster;
  }
}
