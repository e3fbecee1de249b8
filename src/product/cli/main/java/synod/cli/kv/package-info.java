/**
 * Commands that read, write and watch keys.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.kv;
