package synod.simulation.lab;

import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** What went wrong in a check of the student's code. */
record Failure(Throwable cause) {
  /**
   * Runs a check. Its limit is processor time, so that a busy machine does not fail correct code. A
   * check that blocks gets twenty times as long. An endless check keeps running until the JVM ends.
   */
  static Optional<Failure> of(Duration limit, Callable<?> check) throws InterruptedException {
    FutureTask<?> task = new FutureTask<>(check);
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    long began = System.nanoTime();
    thread.start();
    for (thread.join(100); thread.isAlive(); thread.join(100)) {
      long used = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
      if (Math.max(used, (System.nanoTime() - began) / 20) > limit.toNanos()) {
        Throwable endless = new TimeoutException("No result after " + limit.toSeconds() + " s.");
        endless.setStackTrace(thread.getStackTrace());
        return Optional.of(new Failure(endless));
      }
    }
    try {
      task.get();
      return Optional.empty();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      return Optional.of(
          new Failure(cause instanceof InvocationTargetException ? cause.getCause() : cause));
    }
  }

  boolean isEndless() {
    return cause instanceof TimeoutException
        || cause instanceof OutOfMemoryError
        || cause instanceof StackOverflowError;
  }

  boolean isUnwritten() {
    return String.valueOf(cause.getMessage()).endsWith(Skeleton.UNWRITTEN);
  }

  /** The lines of a file that were being executed. */
  List<Integer> linesIn(String file) {
    return Stream.of(cause.getStackTrace())
        .filter(frame -> file.equals(frame.getFileName()))
        .map(StackTraceElement::getLineNumber)
        .toList();
  }

  /** Describes the failure, with only the student's part of the stack. */
  String describe() {
    boolean explainsItself =
        cause instanceof AssertionError || cause instanceof TimeoutException || isUnwritten();
    StringBuilder text =
        new StringBuilder(
            explainsItself
                ? String.valueOf(cause.getMessage()).replaceAll("^\\R|\\s+$", "")
                : cause.toString());
    if (isEndless()) {
      text.append("\nLook for an endless loop or recursion.");
    } else if (cause instanceof LinkageError) {
      text.append("\nKeep the package, and the names and signatures of all public members.");
    }
    Stream.of(cause.getStackTrace())
        .filter(
            frame ->
                Skeleton.EMPTIED.containsKey(
                    String.valueOf(frame.getFileName()).replace(".java", "")))
        .map(
            frame ->
                String.format(
                    "%n  in %s, src/%s:%d",
                    frame.getMethodName(), frame.getFileName(), frame.getLineNumber()))
        .distinct()
        .forEach(text::append);
    return text.toString();
  }
}
