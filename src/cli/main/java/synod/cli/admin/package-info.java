/** Commands for operators: status, members, chaos, backups, imports and exports. */
package synod.cli.admin;
