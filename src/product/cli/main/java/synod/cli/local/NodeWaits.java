package synod.cli.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Poll;

/** Waits for the nodes of a local cluster, and explains a timeout with the log of a node. */
final class NodeWaits {

  private static final Duration POLL = Duration.ofMillis(100);
  private static final int TAIL_LINES = 20;

  private NodeWaits() {}

  /** Waits until {@code whyNot} gives no reason for any of the nodes. */
  static void await(
      List<LocalNode> awaited,
      Duration timeout,
      Consumer<String> progress,
      Function<LocalNode, Optional<String>> whyNot) {
    List<LocalNode> pending = new ArrayList<>(awaited);
    AtomicReference<String> said = new AtomicReference<>("");
    Poll.Attempt<Optional<String>, RuntimeException> ask =
        () -> {
          Optional<String> reason = askPending(awaited, pending, whyNot);
          // The rest of a reason is advice, which does not apply while the nodes are starting.
          reason
              .map(why -> waitingFor(pending.get(0), why.split("[.;] ", 2)[0]))
              .filter(brief -> !brief.equals(said.getAndSet(brief)))
              .ifPresent(progress);
          return reason;
        };
    Optional<String> reason = CancellableWaits.repeat(timeout, POLL, ask, Optional::isEmpty);
    if (reason.isPresent()) {
      throw new CommandFailedException(
          "gave up after "
              + timeout.toSeconds()
              + " s "
              + waitingFor(pending.get(0), reason.get())
              + CancellableWaits.overloadRemark()
              + logTail(pending.get(0)));
    }
  }

  private static String waitingFor(LocalNode node, String reason) {
    return "waiting for " + node.name() + " (" + reason + ")";
  }

  /**
   * Removes the nodes that have succeeded from {@code pending}, and returns the reason of the first
   * remaining node; empty if none remains.
   */
  private static Optional<String> askPending(
      List<LocalNode> awaited,
      List<LocalNode> pending,
      Function<LocalNode, Optional<String>> whyNot) {
    while (!pending.isEmpty()) {
      awaited.forEach(NodeWaits::requireAlive);
      // Requests slow down nodes that are still starting, so the others are asked only after the
      // first has succeeded. They are asked together, because a node's first answers take long.
      LocalNode node = pending.get(0);
      List<LocalNode> asked =
          pending.size() == awaited.size() ? List.of(node) : List.copyOf(pending);
      List<Optional<String>> reasons = askTogether(asked, whyNot);
      pending.removeAll(
          IntStream.range(0, asked.size())
              .filter(i -> reasons.get(i).isEmpty())
              .mapToObj(asked::get)
              .toList());
      if (reasons.get(0).isPresent()) {
        return reasons.get(0);
      }
    }
    return Optional.empty();
  }

  private static <T> List<T> askTogether(List<LocalNode> asked, Function<LocalNode, T> question) {
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      List<CompletableFuture<T>> answers =
          asked.stream()
              .map(node -> CompletableFuture.supplyAsync(() -> question.apply(node), threads))
              .toList();
      return answers.stream().map(CancellableWaits::result).toList();
    } finally {
      threads.shutdownNow();
    }
  }

  private static void requireAlive(LocalNode node) {
    if (!node.isAlive()) {
      throw new NodeExitedException(node, node.name() + " exited unexpectedly" + logTail(node));
    }
  }

  private static String logTail(LocalNode node) {
    return "; the last lines of "
        + node.log()
        + ":"
        + node.logTailSinceStart(TAIL_LINES).stream()
            .map(line -> System.lineSeparator() + "  " + line)
            .collect(Collectors.joining());
  }
}
