/** HTTP handlers for chaos, members, backups, health and metrics. */
package synod.http.admin;
