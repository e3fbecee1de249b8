/**
 * Commands for operators: status, members, chaos, backups, imports and exports.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.admin;
