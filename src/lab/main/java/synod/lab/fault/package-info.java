/** The faults of a torture run, and their schedule. */
package synod.lab.fault;
