package synod.node.role.life;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import synod.logging.Log;
import synod.node.message.RoleProtocol;
import synod.node.runtime.RoleRestartState;
import synod.paxos.InvariantViolation;
import synod.paxos.Role;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;

/** Records a role's failures in the node's facts before the supervisor handles them. */
final class FailureReporter extends BehaviorInterceptor<RoleProtocol, RoleProtocol> {
  private static final Log LOG = Log.of(FailureReporter.class);

  private final Role role;
  private final RoleRestartState restartState;

  FailureReporter(RoleEnvironment env, Role role) {
    super(RoleProtocol.class);
    this.role = role;
    this.restartState = env.roles().restartState(role);
  }

  @Override
  public Behavior<RoleProtocol> aroundReceive(
      TypedActorContext<RoleProtocol> context,
      RoleProtocol message,
      ReceiveTarget<RoleProtocol> target) {
    try {
      return target.apply(context, message);
    } catch (InvariantViolation | StorageFailure fatal) {
      restartState.failedPermanently(String.valueOf(fatal.getMessage()));
      throw fatal;
    } catch (TransientStorageFailure shortage) {
      restartState.failed(shortage, RoleInstance.STORAGE_RETRY);
      throw shortage;
    } catch (IntendedRestart restart) {
      throw restart;
    } catch (RuntimeException failure) {
      restartState.failed(failure);
      LOG.error("the {} has thrown this exception:", role.label(), failure);
      throw failure;
    }
  }
}
