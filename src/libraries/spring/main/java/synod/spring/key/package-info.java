/**
 * The names of the starter's keys, on which all versions of an application must agree.
 *
 * <p>Internal API: may change in any release.
 */
package synod.spring.key;
