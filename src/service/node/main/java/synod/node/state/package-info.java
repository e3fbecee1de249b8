/**
 * The facts that a node's actors publish. Each fact is an immutable value with one owner, which
 * holds its {@link synod.node.state.Publisher}. Any other code receives only a {@link
 * synod.node.state.Fact}, which any thread may read.
 *
 * <p>{@code NodeWiring} creates all facts, and shows the owner and the readers of each. Before the
 * actors start, {@code Node} publishes the first values on their behalf, from what the disk holds.
 *
 * <p>A few objects are shared instead of published, because several parties must change them. These
 * are the read views, the request queue, {@code TaskFailures} and four notifiers. A reader pins a
 * read view, which keeps the view's data from being freed. The server adds requests to the request
 * queue, which must not lose them when the gateway stops. {@code NodeEvents}, {@code FactWaiters},
 * {@code ReportTrigger} and {@code StopReasons} only pass on notifications. {@code TaskFailures}
 * counts the consecutive failures of each maintenance task, which actors and storage threads
 * report.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.state;
