/** Runs a Synod cluster inside the JVM of an application's tests. */
@NullMarked
package synod.junit;

import org.jspecify.annotations.NullMarked;
