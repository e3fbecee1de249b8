/** Isolated networks, disks and clocks for the nodes of a torture run. */
package synod.lab.machine;
