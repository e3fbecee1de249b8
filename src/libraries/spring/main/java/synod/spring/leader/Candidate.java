package synod.spring.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.thread.Cleanup;
import synod.model.LossReason;
import synod.spring.SynodLeadership;

/**
 * Takes part in the election while the application context runs. Every voluntary handover first
 * drains the {@link Term}, during which the election keeps renewing its lease. A term can begin
 * before the leadership does, for the jobs that the {@link JobQueue} passes on. Thread-safe.
 */
public final class Candidate implements SynodLeadership, SmartLifecycle {
  /** This bean starts before Spring's schedulers and executors, and stops after them. */
  private static final int PHASE = LeaderScheduling.PHASE - 1024;

  private final SynodClient client;
  private final String prefix;
  private final String name;
  private final Duration ttl;
  private final Iterable<LeaderElection.Listener> listeners;

  /** The election while the context runs, otherwise null. */
  @GuardedBy("this")
  private @Nullable LeaderElection election;

  /** The queue of {@link #election}, and null at the same times. */
  @GuardedBy("this")
  private @Nullable JobQueue queue;

  /** The names of the jobs that are scheduled now. The queue may still list others. */
  @GuardedBy("this")
  private Set<String> jobs = Set.of();

  /** Whether the candidate is leaving the election, in order to join it with other jobs. */
  @GuardedBy("this")
  private boolean isRejoining;

  /** The latest term that was used, which may have ended. */
  @GuardedBy("this")
  private @Nullable Term latest;

  @GuardedBy("this")
  private boolean isStopping;

  /**
   * @param prefix is put before the name to form the name for {@link SynodClient#election}
   * @param listeners notified when this instance gains or loses leadership; read at each start
   */
  public Candidate(
      SynodClient client,
      String prefix,
      String name,
      Duration ttl,
      Iterable<LeaderElection.Listener> listeners) {
    this.client = client;
    this.prefix = prefix;
    this.name = name;
    this.ttl = ttl;
    this.listeners = listeners;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Optional<Ownership> current() {
    return election().flatMap(LeaderElection::leadership);
  }

  private synchronized Optional<LeaderElection> election() {
    return Optional.ofNullable(election);
  }

  /** Returns the current term, if this instance is the leader. */
  private synchronized Optional<Term> term() {
    return current().flatMap(this::term);
  }

  /** Returns the term of a key. No new term begins once a handover has chosen the term to drain. */
  private synchronized Optional<Term> term(Ownership held) {
    if (!isStopping && !isRejoining && (latest == null || !latest.ownership().equals(held))) {
      latest = new Term(held);
    }
    return Optional.ofNullable(latest).filter(term -> term.ownership().equals(held));
  }

  /** Returns the current term, if this instance is the first candidate that has the job. */
  private synchronized Optional<Term> term(JobId job) {
    JobQueue known = queue;
    if (election == null || known == null || !known.lists(job)) {
      return Optional.empty();
    }
    Optional<Ownership> place = InternalClient.place(election);
    return current().or(() -> place.filter(own -> known.passesOn(job, own))).flatMap(this::term);
  }

  /** Like {@link #runIfLeader}, on the first candidate that has the job. */
  void runIfResponsible(JobId job, Consumer<? super Ownership> task) {
    term(job).ifPresent(term -> term.run(task));
  }

  /**
   * Sets the jobs that this instance runs. Other candidates rely on the list with which it has
   * joined, so a change makes it hand over and join again. Does not block.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // Neither draining nor closing can fail.
  void offer(Set<String> names) {
    LeaderElection outdated;
    synchronized (this) {
      if (jobs.equals(names)) {
        return;
      }
      jobs = Set.copyOf(names);
      outdated = election;
      if (outdated == null || isStopping || isRejoining) {
        return;
      }
      isRejoining = true;
    }
    drain(latest()).thenCompose(drained -> outdated.closeAsync()).thenRun(() -> rejoin(outdated));
  }

  private void rejoin(LeaderElection closed) {
    LeaderElection.Builder builder = builder();
    synchronized (this) {
      if (closed.equals(election) && !isStopping) {
        join(builder);
      }
    }
  }

  @Override
  public boolean runIfLeader(Consumer<? super Ownership> task) {
    return term().map(term -> term.run(task)).orElse(false);
  }

  /** Returns whether a loss or a shutdown has interrupted the tasks of the latest term. */
  boolean hasInterruptedTasks() {
    return latest().map(Term::hasInterrupted).orElse(false);
  }

  private synchronized Optional<Term> latest() {
    return Optional.ofNullable(latest);
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Neither draining nor resigning can fail.
  public void resign() {
    term().ifPresent(term -> term.drain().thenRun(() -> resignFrom(term)));
  }

  /** The monitor keeps a later term from starting a task between the check and the resignation. */
  private synchronized void resignFrom(Term drained) {
    if (election != null && drained.ownership().isHeld()) {
      election.resign();
    }
  }

  @Override
  public void start() {
    if (InternalClient.isMock(client)) {
      // A test may have replaced the client with a mock, which cannot take part in an election.
      return;
    }
    LeaderElection.Builder builder = builder();
    synchronized (this) {
      if (election == null) {
        isStopping = false;
        join(builder);
      }
    }
  }

  private LeaderElection.Builder builder() {
    LeaderElection.Builder builder = client.election(prefix + name).ttl(ttl);
    listeners.forEach(listener -> builder.listener(new DrainingOnFailure(listener)));
    return builder;
  }

  private synchronized void join(LeaderElection.Builder builder) {
    forgetElection();
    queue = new JobQueue(client, prefix + name, jobs);
    election = builder.value(queue.value()).start();
  }

  private synchronized void forgetElection() {
    if (queue != null) {
      queue.close();
    }
    queue = null;
    election = null;
    isRejoining = false;
  }

  /**
   * Ends the leader-only tasks, notifies the listeners and leaves the election. The wait for the
   * tasks has no timeout, because a handover would let them run on two instances.
   */
  @Override
  public void stop() {
    endTerms().ifPresent(last -> Cleanup.await(last.shutDown()));
    election().ifPresent(LeaderElection::close);
    forgetElection();
  }

  /** Leaves the election when the running tasks have returned. Does not block or interrupt them. */
  @SuppressWarnings("FutureReturnValueIgnored") // stop() waits for both steps.
  void leave() {
    drain(endTerms()).thenRun(() -> election().ifPresent(LeaderElection::closeAsync));
  }

  private static CompletableFuture<Void> drain(Optional<Term> term) {
    return term.map(Term::drain).orElse(CompletableFuture.completedFuture(null));
  }

  /** Prevents further terms, and returns the last one. */
  private synchronized Optional<Term> endTerms() {
    isStopping = true;
    return Optional.ofNullable(latest);
  }

  @Override
  public boolean isRunning() {
    return election().isPresent();
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  /**
   * Delays a listener's failure, which makes the election resign, until the tasks have returned.
   */
  private final class DrainingOnFailure implements LeaderElection.Listener {
    private final LeaderElection.Listener listener;

    DrainingOnFailure(LeaderElection.Listener listener) {
      this.listener = listener;
    }

    @Override
    public void elected(Ownership leadership) throws Exception {
      try {
        listener.elected(leadership);
      } catch (Exception | Error e) {
        Optional<Term> term = term();
        if (term.isPresent()) {
          term.get().drain().get();
        }
        throw e;
      }
    }

    @Override
    public void revoked(LossReason reason) {
      listener.revoked(reason);
    }
  }
}
