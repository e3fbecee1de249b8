/**
 * etcd's flags, environment variables and configuration file, and their translation into Synod's
 * settings.
 *
 * <p>Internal API: may change in any release.
 */
package synod.cli.etcd;
