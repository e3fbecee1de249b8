/** Recorded operations and their file format. */
package synod.lab.history;
