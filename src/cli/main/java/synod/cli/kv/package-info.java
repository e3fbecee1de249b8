/** Commands for keys, leases and locks. */
package synod.cli.kv;
