package synod.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@code @Scheduled} method only on the leader of the election {@code synod.election.name}:
 *
 * <pre>
 * &#64;LeaderOnly
 * &#64;Scheduled(fixedRate = 1000)
 * void bill(long fencingToken) { ... }
 * </pre>
 *
 * <p>Each run has the guarantees of {@link SynodLeadership#runIfLeader}, on platform and virtual
 * threads. A run is skipped if this instance is not the leader, or if the previous run of the same
 * schedule has not returned. Direct calls of the method are not restricted.
 *
 * <p>The method may have one parameter: a {@code long} for the fencing token, or an {@link
 * synod.client.Ownership}. It must return {@code void} and must not be {@code @Async}, because its
 * work must end when it returns. Otherwise, the application fails to start.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface LeaderOnly {}
