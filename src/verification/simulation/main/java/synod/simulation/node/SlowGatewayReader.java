package synod.simulation.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.model.internal.Result;
import synod.simulation.base.SimulationFailure;
import synod.store.KvStateMachine;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.log.AppliedCommand;

/**
 * Simulates a slow gateway that reads the previous values of written keys. A read view is reserved
 * before the writes are applied, but the values are read only after several more writes.
 */
final class SlowGatewayReader {
  private static final int WRITES_PER_RESERVATION = 3;

  private final ReadViews views;

  private final List<AppliedCommand> unanswered = new ArrayList<>();
  private ReadViews.Reservation reservation;
  private KvStateMachine lastMachine;

  SlowGatewayReader(ReadViews views) {
    this.views = views;
    reservation = views.reserve();
  }

  /**
   * @param revision the store revision before the commands were applied; a result at or below this
   *     revision belongs to a retry
   */
  void applied(KvStateMachine machine, long revision, List<AppliedCommand> commands) {
    if (machine != lastMachine) {
      // A snapshot has been installed, which need not contain the previous values.
      unanswered.clear();
      lastMachine = machine;
    }
    long latest = revision;
    for (AppliedCommand command : commands) {
      if (command.result() instanceof Result.Applied result && result.revision() > latest) {
        latest = result.revision();
        if (result.previous() != null) {
          unanswered.add(command);
        }
      }
    }
    if (unanswered.size() >= WRITES_PER_RESERVATION) {
      unanswered.forEach(this::check);
      unanswered.clear();
      reservation.close();
      reservation = views.reserve();
    }
  }

  void close() {
    reservation.close();
  }

  private void check(AppliedCommand command) {
    Result.Applied result = (Result.Applied) command.result();
    try (ReadView view = reservation.pin(command.slot())) {
      Optional<Result.Applied> whole = view.withPrevious(result);
      if (!whole.equals(Optional.of(result))) {
        throw new SimulationFailure(
            "reserved views keep previous values", "slot %d has %s", command.slot(), whole);
      }
    } catch (IllegalStateException lost) {
      throw new SimulationFailure("reserved views keep previous values", "%s", lost);
    }
  }
}
