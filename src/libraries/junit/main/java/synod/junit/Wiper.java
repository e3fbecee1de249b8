package synod.junit;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.model.KeyRange;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Deletes the data that tests have stored. Each method returns false if the store rejects a
 * request.
 */
final class Wiper {
  /** Requests at a time. They must leave room for others within the limit on requests in flight. */
  private static final int PAGE = 250;

  private Wiper() {}

  static boolean deleteEverything(SynodClient store) {
    while (submit(store, new Operation.LinearizableRead(new Query.ListLeases(0, PAGE))).join()
            instanceof Outcome.Answered answered
        && answered.answer() instanceof Query.LeasesAnswer open
        && !open.leases().isEmpty()) {
      open.leases().stream()
          .map(lease -> new Operation.Write(new Command.RevokeLease(lease.id())))
          .map(revocation -> submit(store, revocation))
          .toList()
          .forEach(CompletableFuture::join);
    }
    return delete(store, KeyRange.ALL, List.of()).join();
  }

  static boolean deleteUnleasedKeys(SynodClient store) {
    List<KeyRange> keys =
        store.range(RangeQuery.of(KeyRange.ALL).keysOnly()).block().entries().stream()
            .filter(entry -> entry.lease() == 0)
            .map(entry -> KeyRange.of(entry.key()))
            .toList();
    for (int from = 0; from < keys.size(); from += PAGE) {
      List<CompletableFuture<Boolean>> deletions =
          keys.subList(from, Math.min(keys.size(), from + PAGE)).stream()
              .map(key -> delete(store, key, List.of(hasNoLease(key))))
              .toList();
      if (!deletions.stream().allMatch(CompletableFuture::join)) {
        return false;
      }
    }
    return true;
  }

  /** Guards against a running application attaching a lease to the key after the key was listed. */
  private static Transaction.Comparison hasNoLease(KeyRange key) {
    return new Transaction.Comparison(
        key, Transaction.CompareTarget.LEASE, Transaction.Relation.EQUAL, 0, new byte[0]);
  }

  private static CompletableFuture<Boolean> delete(
      SynodClient store, KeyRange keys, List<Transaction.Comparison> conditions) {
    Transaction deletion =
        new Transaction(conditions, List.of(new Transaction.Delete(keys, false)), List.of());
    return submit(store, new Operation.Write(new Command.Transact(deletion)))
        .thenApply(
            outcome ->
                outcome instanceof Outcome.Written written
                    && written.result() instanceof Result.Transacted);
  }

  static CompletableFuture<Outcome> submit(SynodClient store, Operation operation) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    InternalClient.operations(store).execute(operation, null, outcome::complete);
    return outcome;
  }
}
