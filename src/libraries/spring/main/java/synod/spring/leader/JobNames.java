package synod.spring.leader;

import static java.util.stream.Collectors.toSet;
import static org.springframework.core.annotation.AnnotatedElementUtils.findMergedAnnotation;
import static org.springframework.core.annotation.AnnotatedElementUtils.getMergedRepeatableAnnotations;
import static synod.spring.leader.LeaderOnlySupport.require;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import synod.spring.LeaderOnly;

/**
 * Gives each job a name that is the same in all instances and after a restart, and that no other
 * job has. The name is part of a key, so all versions must derive it in the same way. Thread-safe.
 */
final class JobNames {
  private final Map<String, Owner> owners = new ConcurrentHashMap<>();

  /** A bean that is created again, as in a refreshed scope, remains the owner of its jobs. */
  private record Owner(String bean, String method, List<Class<?>> parameters) {}

  /** Returns the identity of the job for one schedule of a method. */
  static JobId id(Object bean, Method method, Scheduled schedule) {
    return new JobId(
        of(bean, method, schedule),
        of(bean, method),
        schedules(method).stream().map(each -> of(bean, method, each)).collect(toSet()));
  }

  /** Returns the name for one schedule of a method. The order of the schedules does not matter. */
  private static String of(Object bean, Method method, Scheduled schedule) {
    String name = of(bean, method);
    if (schedules(method).size() == 1) {
      return name;
    }
    String unit = schedule.timeUnit().name().toLowerCase(Locale.ROOT);
    return String.join(
        ",",
        name,
        schedule.cron(),
        schedule.zone(),
        value(schedule.fixedRate(), schedule.fixedRateString()),
        value(schedule.fixedDelay(), schedule.fixedDelayString()),
        value(schedule.initialDelay(), schedule.initialDelayString()),
        unit);
  }

  private static String value(long number, String text) {
    return number < 0 ? text : Long.toString(number);
  }

  static Set<Scheduled> schedules(Method method) {
    return getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
  }

  private static String of(Object bean, Method method) {
    String explicit = explicit(method);
    return explicit.isEmpty() ? type(bean).getName() + "." + method.getName() : explicit;
  }

  private static String explicit(Method method) {
    LeaderOnly annotation = findMergedAnnotation(method, LeaderOnly.class);
    return annotation == null ? "" : annotation.value();
  }

  private static Class<?> type(Object bean) {
    return ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
  }

  /** Reserves the name of a method's job, or fails the startup if it cannot identify the job. */
  void reserve(BeanFactory beans, String beanName, Object bean, Method method) {
    require(
        !explicit(method).isEmpty() || type(bean).getCanonicalName() != null,
        method,
        "has no stable name, because its class is anonymous, local or generated",
        "Name the job, as in @LeaderOnly(\"billing\").");
    require(
        !beans.containsBean(beanName) || !beans.isPrototype(beanName),
        method,
        "belongs to the prototype bean " + beanName + ", whose instances would share one job",
        "Move the method to a singleton bean.");
    String name = of(bean, method);
    Owner owner = new Owner(beanName, method.getName(), List.of(method.getParameterTypes()));
    Owner first = owners.computeIfAbsent(name, unused -> owner);
    require(
        first.equals(owner),
        method,
        "of the bean " + beanName + " shares the job name " + name + " with the bean " + first.bean,
        "Give each job its own method and its own name, as in @LeaderOnly(\"billing\").");
  }
}
