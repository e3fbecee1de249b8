package synod.server;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Holds a node's memory for requests until it is closed, except for the reserve for renewals. */
public final class FullMemory implements AutoCloseable {
  private final SharedResources resources;
  private final List<RequestMemory.Account> accounts = new ArrayList<>();

  public FullMemory(SharedResources resources) {
    this.resources = resources;
    CompletableFuture.runAsync(this::fill, resources.loop()).join();
  }

  private void fill() {
    for (long bytes = RequestMemory.SHORT_BYTES; bytes > 0; ) {
      RequestMemory.Account account = resources.pools().requests().account("127.0.0.1", true);
      accounts.add(account);
      bytes = account.hold(bytes) ? bytes : bytes / 2;
    }
  }

  @Override
  public void close() {
    resources.loop().execute(() -> accounts.forEach(RequestMemory.Account::close));
  }
}
