/** A cluster inside the JVM of an application's tests. */
package synod.junit;
