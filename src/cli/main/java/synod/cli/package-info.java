/** The entry point of the command line, the console, and the commands that run other commands. */
package synod.cli;
