/**
 * What the roles' actors share: the stages between a failure and the recovery, the offloading of
 * blocking work, the journal, timers and the outbox.
 *
 * <p>Internal API: may change in any release.
 */
package synod.node.role.life;
