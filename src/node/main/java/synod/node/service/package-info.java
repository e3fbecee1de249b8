/** The entry points to a node for code outside its actors. */
package synod.node.service;
