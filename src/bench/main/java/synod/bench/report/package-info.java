/** Measurements, as tables and as JSON. */
package synod.bench.report;
