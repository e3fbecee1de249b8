package synod.storage.file;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import synod.logging.Log;
import synod.platform.concurrent.Timers;

/**
 * Watches this process's accesses to files outside the data directory, and reports a file that
 * hangs. Such a file may be on a file server that has stopped answering. An access can then be
 * neither cancelled nor given a timeout, so a running node makes it only on a thread for which
 * nothing else waits. Thread-safe.
 */
public final class ExternalFiles {
  /** A file hangs once an access has made no progress for this long. */
  private static final int HANG_SECONDS = 5;

  /** Work that blocks on a file. */
  public interface Work<T, E extends Exception> {
    T run() throws E;
  }

  private static final class Access {
    final Thread thread = Thread.currentThread();
    final String file;
    final Consumer<String> onHang;

    /** Counted in checks, so that a pause of the whole process is not blamed on the file. */
    int idleSeconds;

    Access(String file, Consumer<String> onHang) {
      this.file = file;
      this.onHang = onHang;
    }

    boolean hangs() {
      return idleSeconds >= HANG_SECONDS;
    }
  }

  /** The lock of all state. No file is used while it is held. */
  private static final List<Access> PENDING = new ArrayList<>();

  /** Invariant: true while an access is pending. */
  private static boolean isCheckScheduled;

  private ExternalFiles() {}

  /**
   * Runs the work on the calling thread, and returns its result.
   *
   * @param file the name of the file or directory in reports
   */
  public static <T, E extends Exception> T access(Object file, Work<T, E> work) throws E {
    Access access = begin(file, warning -> {});
    try {
      return work.run();
    } finally {
      end(access);
    }
  }

  /**
   * Like {@link #access(Object, Work)}, for a file about which the log cannot warn.
   *
   * @param onHang receives the warning too, and must not block
   */
  public static void access(Object file, Consumer<String> onHang, Runnable work) {
    Access access = begin(file, onHang);
    try {
      work.run();
    } finally {
      end(access);
    }
  }

  /**
   * Records that the calling thread's access, if it has one, is advancing. Work that takes long by
   * nature, such as a backup, calls this method after each step.
   */
  public static void progress() {
    synchronized (PENDING) {
      for (Access access : PENDING) {
        if (access.thread.equals(Thread.currentThread())) {
          answered(access);
        }
      }
    }
  }

  /** The names of the files that hang now, in alphabetical order. */
  public static List<String> hanging() {
    synchronized (PENDING) {
      return PENDING.stream()
          .filter(Access::hangs)
          .map(access -> access.file)
          .distinct()
          .sorted()
          .toList();
    }
  }

  private static Access begin(Object file, Consumer<String> onHang) {
    Access access = new Access(file.toString(), onHang);
    synchronized (PENDING) {
      PENDING.add(access);
      scheduleCheck();
    }
    return access;
  }

  private static void end(Access access) {
    synchronized (PENDING) {
      PENDING.remove(access);
      answered(access);
    }
  }

  private static void answered(Access access) {
    if (access.hangs()) {
      int seconds = access.idleSeconds;
      // The thread of the warning keeps the lines in order, even if the caller is the log's writer.
      onTimer(0, () -> log().info("{} answers again, after {} s", access.file, seconds));
    }
    access.idleSeconds = 0;
  }

  private static void scheduleCheck() {
    if (!isCheckScheduled && !PENDING.isEmpty()) {
      isCheckScheduled = true;
      onTimer(1, ExternalFiles::check);
    }
  }

  /** Runs a task on the shared timer thread, which must not block. */
  private static void onTimer(int delaySeconds, Runnable task) {
    Timers.delayed(Duration.ofSeconds(delaySeconds), Runnable::run).execute(task);
  }

  private static void check() {
    List<Access> begunToHang = new ArrayList<>();
    synchronized (PENDING) {
      for (Access access : PENDING) {
        if (++access.idleSeconds == HANG_SECONDS) {
          begunToHang.add(access);
        }
      }
      isCheckScheduled = false;
      scheduleCheck();
    }
    for (Access access : begunToHang) {
      String warning =
          access.file
              + " hangs: it has not answered for "
              + HANG_SECONDS
              + " s. Check its disk, its file server, or the program at the other end of its pipe.";
      log().warn("{}", warning);
      access.onHang.accept(warning);
    }
  }

  /** The logger is not a constant, because files are read before logging has been configured. */
  private static Log log() {
    return Log.of(ExternalFiles.class);
  }
}
