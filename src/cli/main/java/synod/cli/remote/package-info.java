/** Connects a command to a running cluster. */
package synod.cli.remote;
