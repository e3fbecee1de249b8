package synod.spring.leader;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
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

  private final ScheduledTaskRegistrar registrar;
  private final ObjectProvider<SynodLeadership> leadership;
  private final Set<CompletableFuture<Void>> runs = ConcurrentHashMap.newKeySet();
  private final ApplicationContext context;
  private volatile boolean isRunning;
  private volatile boolean hasLeaderOnlyMethods;

  @Autowired
  LeaderScheduling(ApplicationContext context) {
    this(context, new ScheduledTaskRegistrar());
  }

  private LeaderScheduling(ApplicationContext context, ScheduledTaskRegistrar registrar) {
    super(registrar);
    this.registrar = registrar;
    this.context = context;
    this.leadership = context.getBeanProvider(SynodLeadership.class);
  }

  @Override
  protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
    Method invocable = AopUtils.selectInvocableMethod(method, target.getClass());
    Runnable task =
        AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)
            ? new LeaderOnlyTask(target, invocable, leadership::getObject, registrar)
            : super.createRunnable(target, method, qualifier);
    if (task instanceof LeaderOnlyTask) {
      hasLeaderOnlyMethods = true;
    }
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
        && leadership.getObject() instanceof Candidate candidate) {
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
