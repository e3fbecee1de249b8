/** Pages that need no cluster: their server, and the playback of a recorded run. */
package synod.cli.page;
