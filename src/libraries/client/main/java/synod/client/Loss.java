package synod.client;

import synod.model.LossReason;

/** Why a lease or an ownership has ended, with a message for people. */
record Loss(LossReason reason, String detail) {
  static final Loss CLIENT_CLOSED = new Loss(LossReason.CLOSED, "the client was closed");
}
