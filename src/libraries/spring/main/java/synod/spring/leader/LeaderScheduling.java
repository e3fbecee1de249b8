package synod.spring.leader;

import java.lang.reflect.Method;
import java.time.Clock;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.config.TriggerTask;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.function.SingletonSupplier;
import synod.spring.LeaderOnly;
import synod.spring.SynodLeadership;

/**
 * Extends Spring's processor of {@code @Scheduled} with {@link LeaderOnly}. A proxy could not pass
 * the fencing token, because Spring's processor refuses methods with parameters.
 *
 * <p>At shutdown, this bean gives all scheduled methods the timeout of one lifecycle phase to
 * return before the {@link Candidate} stops. Spring itself does so only for platform threads.
 */
final class LeaderScheduling extends ScheduledAnnotationBeanPostProcessor
    implements SmartLifecycle {
  /** The phase of Spring's schedulers, so that the timeout applies only once. */
  static final int PHASE = ExecutorConfigurationSupport.DEFAULT_PHASE;

  private final JobRegistrar registrar;
  private final Supplier<SynodLeadership> leadership;
  private final Supplier<JobStore> store;
  private final Set<CompletableFuture<Void>> runs = ConcurrentHashMap.newKeySet();

  /** The jobs that are scheduled, by name. A disabled schedule has no job. */
  private final Map<String, Object> beansByJob = new ConcurrentHashMap<>();

  private volatile @Nullable ApplicationContext context;
  private volatile boolean hasSingletons;
  private volatile boolean isRunning;
  private volatile boolean hasLeaderOnlyMethods;

  /** Takes no arguments, because an ahead-of-time build creates this bean without autowiring. */
  LeaderScheduling() {
    this(new JobRegistrar());
  }

  private LeaderScheduling(JobRegistrar registrar) {
    super(registrar);
    this.registrar = registrar;
    this.leadership = lookUpOnce(SynodLeadership.class);
    this.store = lookUpOnce(JobStore.class);
  }

  private <T> Supplier<T> lookUpOnce(Class<T> type) {
    return SingletonSupplier.of(() -> Objects.requireNonNull(context).getBean(type));
  }

  @Override
  public void setApplicationContext(ApplicationContext context) {
    super.setApplicationContext(context);
    this.context = context;
  }

  @Override
  protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
    if (!AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)) {
      super.processScheduled(scheduled, method, bean);
      return;
    }
    hasLeaderOnlyMethods = true;
    registrar.replace(
        () -> super.processScheduled(scheduled, method, bean),
        schedule -> {
          LeaderOnlySupport.require(
              !(schedule instanceof JobSchedule.FixedRate && schedule.period().isZero()),
              method,
              "has a fixed rate of zero",
              "Use a positive rate.");
          Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
          JobId id = JobNames.id(bean, method, scheduled);
          beansByJob.put(id.name(), bean);
          Job job =
              new Job(
                  id,
                  schedule,
                  new JobMethod(bean, invocable, registrar),
                  leadership,
                  store,
                  Clock.systemUTC());
          return new TriggerTask(tracked(bean, method, scheduled.scheduler(), job), job);
        });
    offerJobs();
  }

  @Override
  public void afterSingletonsInstantiated() {
    super.afterSingletonsInstantiated();
    hasSingletons = true;
    offerJobs();
  }

  /** Spring cancels the tasks of a bean that it destroys, as in a refreshed scope. */
  @Override
  @SuppressWarnings("ReferenceEquality") // Spring, too, finds the tasks by the bean's identity.
  public void postProcessBeforeDestruction(Object bean, String name) {
    super.postProcessBeforeDestruction(bean, name);
    if (beansByJob.values().removeIf(owner -> owner == bean)) {
      offerJobs();
    }
  }

  /** An earlier lookup of the candidate could create a cycle of beans. */
  private void offerJobs() {
    if (hasSingletons && hasLeaderOnlyMethods && leadership.get() instanceof Candidate candidate) {
      candidate.offer(beansByJob.keySet());
    }
  }

  @Override
  protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
    if (AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)) {
      // The registrar replaces this task. It must never call the method without the election.
      return () -> {
        throw new IllegalStateException("@LeaderOnly does not support the schedule of " + method);
      };
    }
    return tracked(target, method, qualifier, super.createRunnable(target, method, qualifier));
  }

  private Runnable tracked(
      Object target, Method method, @Nullable String qualifier, Runnable task) {
    Method invocable = AopUtils.selectInvocableMethod(method, target.getClass());
    // Spring and other libraries read the scheduler's name and the method from this type.
    return new ScheduledMethodRunnable(
        target, invocable, qualifier, registrar::getObservationRegistry) {
      @Override
      public void run() {
        track(task);
      }
    };
  }

  private void track(Runnable task) {
    CompletableFuture<Void> run = new CompletableFuture<>();
    runs.add(run);
    try {
      task.run();
    } finally {
      runs.remove(run);
      run.complete(null);
    }
  }

  private CompletableFuture<Void> currentRuns() {
    return CompletableFuture.allOf(runs.toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Begins the handover when Spring stops scheduling. Otherwise, the leader-only methods would run
   * on no instance while the web server waits for its requests.
   */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // The candidate stops later in any case.
  public void onApplicationEvent(ApplicationContextEvent event) {
    super.onApplicationEvent(event);
    if (event instanceof ContextClosedEvent
        && event.getApplicationContext().equals(context)
        && hasLeaderOnlyMethods
        && leadership.get() instanceof Candidate candidate) {
      currentRuns().thenRun(candidate::leave);
    }
  }

  @Override
  public void start() {
    isRunning = true;
  }

  @Override
  public void stop() {
    isRunning = false;
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Spring waits for the callback.
  public void stop(Runnable callback) {
    stop();
    currentRuns().thenRun(callback);
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
