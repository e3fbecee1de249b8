/**
 * The load generator: runs the same loads in turn on Synod and on stores to compare it with, and
 * reports results as tables, JSON and plots. Starts all servers that it needs, and stops only those
 * servers.
 *
 * <p>Internal API: may change in any release.
 */
package synod.bench;
