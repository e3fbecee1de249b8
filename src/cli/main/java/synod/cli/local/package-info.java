/** A cluster of processes on this machine. */
package synod.cli.local;
