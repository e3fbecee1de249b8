/** The acceptor: it makes promises, accepts values, and decides whether its disk may vote. */
package synod.paxos.acceptor;
