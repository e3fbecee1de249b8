/**
 * Times every feature through every interface that has it. {@link
 * synod.benchmarks.feature.Features} is the table of features, {@link synod.benchmarks.feature.Via}
 * lists the interfaces, and each of their clients implements a part of {@link
 * synod.benchmarks.feature.Api}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks.feature;
