/**
 * The facts that a node's actors publish. Each fact is an immutable value with one owner, which
 * holds its {@link synod.node.state.Publisher}. Any other code receives only a {@link
 * synod.node.state.Fact}, which any thread may read. Two classes word the reasons of the membership
 * core for operators.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.state;
