/** Output, exit codes and errors of commands. */
package synod.cli.io;
