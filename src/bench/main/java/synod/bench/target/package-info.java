/** The servers under test, with their drivers and faults. */
package synod.bench.target;
