/** The client as a typed actor, and an implementation of Akka's coordination lease. */
package synod.akka;
