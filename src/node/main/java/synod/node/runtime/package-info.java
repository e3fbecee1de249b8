/** Supervision, scheduling and messaging that a node's actors share. */
package synod.node.runtime;
