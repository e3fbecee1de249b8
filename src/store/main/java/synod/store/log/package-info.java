/** The contents of a log entry and their encoding. */
package synod.store.log;
