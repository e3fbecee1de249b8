/**
 * Converts the encodings of a data directory of format 8 to those of format 9. No other package
 * knows how the two formats differ. {@code synod.storage.Migration} applies the conversions to a
 * directory.
 *
 * <p>Invariant: a conversion depends only on its input. Converting a state and then applying
 * converted entries gives the same state as applying the old entries first. Nodes that migrate at
 * different slots therefore have equal replicas, and equal votes stay equal.
 *
 * <p>Internal API: may change in any release.
 */
package synod.storage.format8;
