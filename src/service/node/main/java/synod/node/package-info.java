/**
 * Starts and stops a replica. {@link synod.node.Synod} is the entry point.
 *
 * <p>The packages of this module are layers. Each item of this list may use only the items below
 * it:
 *
 * <ul>
 *   <li>{@code synod.node}: {@code Node}; {@code NodeGuardian}, which spawns every actor; and
 *       {@code NodeWiring}, which connects them.
 *   <li>{@code membership}, {@code maintenance}: Formation, changes of members, disk repair and
 *       leader transfer; compaction, space, backups and credentials.
 *   <li>{@code role}: The four role actors and {@code ChaosActor}.
 *   <li>{@code role.life}: What these actors share: restarts, durable writes, and the driver that
 *       runs their steps.
 *   <li>{@code replica}: The learner's replica, its snapshots, and local reads. It does not use
 *       Akka.
 *   <li>{@code peer}, {@code request}: The two transports and the relay; the service that passes
 *       requests to the gateway.
 *   <li>{@code peer.akka}: Akka's remoting and cluster, behind {@code AkkaTransport}.
 *   <li>{@code runtime}: {@code NodeContext}, and the addresses and lifecycles of the roles.
 *   <li>{@code health}: {@code NodeMonitor}, the cluster's health, and events.
 *   <li>{@code state}, {@code message}, {@code advice}: The facts that the actors publish, their
 *       protocols, and the advice for operators.
 *   <li>{@code admin}: {@code NodeAdmin} and its results.
 *   <li>{@code config}, {@code security}, {@code peer.channel}: The settings, TLS and tokens, and
 *       the peer connections.
 *   <li>{@code loop}, {@code metrics}: The event loops, and the settings that all counters and
 *       histograms share.
 * </ul>
 *
 * <p>Internal API: may change in any release.
 */
package synod.node;
