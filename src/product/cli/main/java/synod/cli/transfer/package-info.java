/**
 * The commands {@code import} and {@code export}. Both first copy all rows into a temporary file,
 * and check them on the way, so that a bad row changes nothing and the heap holds only a few rows.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.transfer;
