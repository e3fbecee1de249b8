package synod.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@code @Scheduled} method on one instance in the election {@code synod.election.name}:
 *
 * <pre>
 * &#64;LeaderOnly
 * &#64;Scheduled(fixedRate = 1000)
 * void bill(long fencingToken) { ... }
 * </pre>
 *
 * <p>That instance is the leader. If the leader does not have the job, because its scheduling is
 * off, its cron is {@code -} or its version lacks the method, the job runs on the next candidate
 * that has it. An instance hands over and joins again when a lazy or scoped bean changes its jobs.
 *
 * <p>Each run has the guarantees of {@link SynodLeadership#runIfLeader}, on platform and virtual
 * threads. Direct calls of the method are not restricted.
 *
 * <p>The job's progress is in the store, so its schedule continues across restarts and changes of
 * the leader. Firings that pass without a leader, or during the previous run, are merged into one
 * run, which starts as soon as possible. A run that is interrupted, or whose end cannot be
 * recorded, is repeated by the next leader, so the method should be idempotent. A run that throws
 * an exception is not repeated. An initial delay applies only to the job's very first run.
 *
 * <p>After a late run, {@code fixedRate} and {@code cron} keep their original times, and {@code
 * fixedDelay} counts from the end of the last run, on whichever instance that was. A changed
 * schedule counts from the last run. A difference between the instances' clocks shifts the first
 * run of a new leader.
 *
 * <p>Each run costs one write to the key {@code spring/jobs/ELECTION/JOB}, and no further run
 * starts until that write succeeds. The key of a removed job remains until you delete it. A method
 * with several {@code @Scheduled} annotations has one job for each, and editing one of them starts
 * a new job. A schedule with only an initial delay and a prototype bean with a job are refused.
 *
 * <p>The method may have one parameter: a {@code long} for the fencing token, or an {@link
 * synod.client.Ownership}. It must return {@code void} and must not be {@code @Async}, because its
 * work must end when it returns. Otherwise, the application fails to start.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface LeaderOnly {
  /**
   * The name under which the job's progress is stored. It must be unique in the application. The
   * default consists of the names of the bean's class and of the method, so renaming either starts
   * a new job. A method of an anonymous or local class needs an explicit name.
   */
  String value() default "";
}
