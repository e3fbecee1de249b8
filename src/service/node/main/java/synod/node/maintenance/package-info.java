/**
 * Periodic work: compaction, disk space, scrubbing, backups and the renewal of credentials.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.maintenance;
