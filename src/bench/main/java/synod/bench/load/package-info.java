/** Key distributions and load generators. */
package synod.bench.load;
