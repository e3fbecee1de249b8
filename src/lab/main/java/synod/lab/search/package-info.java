/** The linearizability search, for any model. */
package synod.lab.search;
