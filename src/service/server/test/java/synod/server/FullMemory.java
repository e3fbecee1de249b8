package synod.server;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import synod.access.loop.EventLoop;
import synod.access.memory.RequestMemory;
import synod.access.serving.SharedResources;

/**
 * Holds one stage of a node's {@link RequestMemory} until it is released. Taking and releasing both
 * wait for the event loop, which may read a later request before it runs a queued task.
 */
public final class FullMemory {
  private static final String OTHER_CLIENT = "10.0.0.1";

  private final EventLoop loop;
  private final RequestMemory memory;
  private final List<RequestMemory.Account> accounts = new ArrayList<>();

  private FullMemory(SharedResources resources, Consumer<FullMemory> fill) {
    loop = resources.loop();
    memory = resources.pools().requests();
    CompletableFuture.runAsync(() -> fill.accept(this), loop).join();
  }

  /** Makes the node refuse all requests, except those that may use the reserve for renewals. */
  public static FullMemory ofBuffers(SharedResources resources) {
    return new FullMemory(resources, FullMemory::fillBuffers);
  }

  /** Makes large requests wait for their upload. */
  public static FullMemory ofUploads(SharedResources resources) {
    return new FullMemory(resources, FullMemory::fillUploads);
  }

  /** Makes all but short requests wait for their execution. */
  public static FullMemory ofExecutions(SharedResources resources) {
    return new FullMemory(resources, FullMemory::fillExecutions);
  }

  private void fillBuffers() {
    for (long bytes = RequestMemory.SHORT_BYTES; bytes > 0; ) {
      bytes = open("127.0.0.1").hold(bytes) ? bytes : bytes / 2;
    }
  }

  private void fillUploads() {
    open(OTHER_CLIENT).reserveUpload(memory.size(), () -> {});
    leaveNothingToBorrow();
  }

  private void fillExecutions() {
    open(OTHER_CLIENT).beginExecution(memory.size(), () -> {});
    leaveNothingToBorrow();
  }

  private void leaveNothingToBorrow() {
    open(OTHER_CLIENT).count(memory.size() * 2 / 5);
  }

  private RequestMemory.Account open(String client) {
    RequestMemory.Account account = memory.account(client, true);
    accounts.add(account);
    return account;
  }

  public void release() {
    CompletableFuture.runAsync(() -> accounts.forEach(RequestMemory.Account::close), loop).join();
  }
}
