/**
 * Commands for operators: status, members, chaos and backups.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.admin;
