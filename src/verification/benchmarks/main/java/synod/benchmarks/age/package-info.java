/**
 * The check of {@code scripts/dev/age}, which runs real processes through days of simulated time.
 * Start with {@link synod.benchmarks.age.AgeCheck}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks.age;
