/**
 * etcd's flags, environment variables and configuration file, and their translation into Synod's
 * settings.
 */
package synod.cli.etcd;
