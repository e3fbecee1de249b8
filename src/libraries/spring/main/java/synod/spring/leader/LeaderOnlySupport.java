package synod.spring.leader;

import static org.springframework.core.annotation.AnnotatedElementUtils.hasAnnotation;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.util.ReflectionUtils.MethodFilter;
import synod.client.Ownership;
import synod.spring.LeaderOnly;
import synod.spring.SynodLeadership;
import synod.spring.diagnostics.StartupException;

/**
 * Installs {@link LeaderScheduling} in an application that has an election, and fails the startup
 * for every {@link LeaderOnly} method whose guarantees would not hold.
 */
public final class LeaderOnlySupport implements BeanFactoryPostProcessor {
  private static final Set<List<Class<?>>> PARAMETERS =
      Set.of(List.of(), List.of(long.class), List.of(Ownership.class));

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    if (count(beans, SynodLeadership.class) > 0) {
      replaceSpringsProcessor(beans);
    }
    Set<Class<?>> withoutJobs = ConcurrentHashMap.newKeySet();
    JobNames names = new JobNames();
    beans.addBeanPostProcessor(
        new BeanPostProcessor() {
          @Override
          public Object postProcessAfterInitialization(Object bean, String name) {
            Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
            // Spring schedules the target of a scoped proxy, and not the proxy.
            if (bean instanceof AopInfrastructureBean
                || withoutJobs.contains(type)
                || !AnnotationUtils.isCandidateClass(type, LeaderOnly.class)) {
              return bean;
            }
            Set<Method> methods =
                MethodIntrospector.selectMethods(
                    type, (MethodFilter) method -> hasAnnotation(method, LeaderOnly.class));
            if (methods.isEmpty()) {
              withoutJobs.add(type);
            }
            for (Method method : methods) {
              check(beans, type, method);
              names.reserve(beans, name, bean, method);
            }
            return bean;
          }
        });
  }

  /** Finds the processor by its type, because its name is internal to Spring. */
  private static void replaceSpringsProcessor(ConfigurableListableBeanFactory beans) {
    for (String name :
        beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false)) {
      if (beans instanceof BeanDefinitionRegistry registry
          && registry.containsBeanDefinition(name)
          && SchedulingConfiguration.class
              .getName()
              .equals(registry.getBeanDefinition(name).getFactoryBeanName())) {
        RootBeanDefinition processor = new RootBeanDefinition(LeaderScheduling.class);
        processor.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
        registry.removeBeanDefinition(name);
        registry.registerBeanDefinition(name, processor);
      }
    }
  }

  private static void check(ListableBeanFactory beans, Class<?> type, Method method) {
    require(
        hasAnnotation(method, Scheduled.class) || hasAnnotation(method, Schedules.class),
        method,
        "is not scheduled",
        "Add @Scheduled, or call SynodLeadership.runIfLeader instead.");
    require(
        JobNames.schedules(method).stream().allMatch(LeaderOnlySupport::repeats),
        method,
        "has no period",
        "Set cron, fixedRate or fixedDelay, or do the work in a LeaderElection.Listener bean.");
    require(
        PARAMETERS.contains(List.of(method.getParameterTypes())),
        method,
        "has unsupported parameters",
        "Declare no parameter, one long for the fencing token, or one Ownership.");
    require(
        method.getReturnType() == void.class
            && !hasAnnotation(method, Async.class)
            && !hasAnnotation(type, Async.class),
        method,
        "could continue its work after it has returned",
        "Make the method return void, and do not use @Async.");
    require(
        count(beans, SynodLeadership.class) > 0,
        method,
        "needs an election",
        "Set synod.election.name to the same name in all instances.");
    require(
        count(beans, ScheduledAnnotationBeanPostProcessor.class)
            == count(beans, LeaderScheduling.class),
        method,
        "is scheduled by a custom ScheduledAnnotationBeanPostProcessor",
        "Use @EnableScheduling, or call SynodLeadership.runIfLeader instead.");
  }

  private static boolean repeats(Scheduled schedule) {
    return schedule.fixedRate() >= 0
        || schedule.fixedDelay() >= 0
        || !(schedule.cron() + schedule.fixedRateString() + schedule.fixedDelayString()).isEmpty();
  }

  private static int count(ListableBeanFactory beans, Class<?> type) {
    return beans.getBeanNamesForType(type, true, false).length;
  }

  static void require(boolean holds, Method method, String problem, String action) {
    if (!holds) {
      String name = method.getDeclaringClass().getName() + "." + method.getName();
      throw new StartupException("The @LeaderOnly method " + name + " " + problem + ".", action);
    }
  }
}
