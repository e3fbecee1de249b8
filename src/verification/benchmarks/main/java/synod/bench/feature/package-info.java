/**
 * Times every feature through every interface that has it. {@link synod.bench.feature.Features} is
 * the table of features, {@link synod.bench.feature.Via} lists the interfaces, and each of their
 * clients implements a part of {@link synod.bench.feature.Api}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.bench.feature;
