/**
 * Words the reasons of the membership core for operators, each with a next step.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.advice;
