// Slow motion. Decides which messages are in flight, and stops the player's clock until they have arrived, so that no part of the page
// shows an effect before its cause. Every message follows from an event that a node has reported.

import { ballotOf } from './ballots.js';

export const FLIGHT_MILLIS = 650;

/** How far the clock may be behind when a write begins. A write that begins later takes effect without messages, so the clock catches up. */
const WRITE_LAG_MILLIS = 800;

/** The same limit for an election, and for the first write after it, which may have waited for the election. */
const ELECTION_LAG_MILLIS = 5000;

/** Replies that are sent within this time fly together. */
const TOGETHER_MICROS = 100000;

/** The names of the messages that an acceptor's events stand for. */
export const REPLIES = { promised: 'promise', accepted: 'accepted', rejected: 'rejected' };

export class Flights {
  constructor(model) {
    this.model = model;
    this.clear();
  }

  clear() {
    /** The messages in flight: { slot, messages: [{ label, from, to }] }; null while the clock runs. */
    this.current = null;
    /** The request whose replies are shown: { ballot, slot, atMicros, proposer, replied }. A prepare has no slot. */
    this.round = null;
    /** The messages that were sent and are not in flight yet, and the time after which they must be. */
    this.sent = [];
    this.departsMicros = 0;
  }

  land() {
    this.current = null;
  }

  /**
   * Starts the messages that must arrive before the model takes an event, and returns whether there are any. Call it again with the same
   * event after land().
   *
   * @param lag how long the event has been due, in milliseconds
   */
  precede(event, lag) {
    const { kind, node, ballot, slot, atMicros } = event;
    const isOfRound = this.round !== null && ballot === this.round.ballot && slot === this.round.slot;
    const isOutcome = isOfRound && (kind === 'elected' || kind === 'chosen');
    const begins = !isOfRound && this.beginsRound(event, lag);
    if (isOutcome) {
      // The acceptors' own reports may be late.
      (event.promisedBy ?? event.acceptedBy).forEach((name) => this.reply(kind === 'elected' ? 'promise' : 'accepted', name, atMicros));
    }
    if (this.sent.length > 0 && (isOutcome || begins || atMicros > this.departsMicros)) {
      this.takeOff();
    } else if (begins) {
      this.request(event);
    } else if (isOfRound && kind in REPLIES) {
      this.reply(REPLIES[kind], node, atMicros);
    }
    return this.current !== null;
  }

  /** Internal slots get no messages, because the table omits them. Of slots that are proposed together, only the first does. */
  beginsRound({ kind, ballot, slot, writes, atMicros }, lag) {
    if (kind !== 'accepted' || !writes) {
      return kind === 'prepare' && lag < ELECTION_LAG_MILLIS;
    }
    if (this.round?.slot !== undefined && atMicros < this.round.atMicros + TOGETHER_MICROS) {
      return false;
    }
    const known = this.model.slots.get(slot);
    const followsElection = this.round !== null && this.round.slot === undefined;
    return known?.ballot !== ballot && !known?.chosen && lag < (followsElection ? ELECTION_LAG_MILLIS : WRITE_LAG_MILLIS);
  }

  request(event) {
    const { kind, ballot, slot, atMicros } = event;
    const from = ballotOf(ballot).proposer;
    this.round = { ballot, slot, atMicros, proposer: from, replied: new Set([from]) };
    this.sent = this.model.askedAt(ballot, []).filter((to) => to !== from).map((to) => ({ label: kind === 'prepare' ? kind : 'accept', from, to }));
    // A candidate reports its prepare as it sends it. An accept is known only from the first vote, which it must precede.
    this.departsMicros = 0;
    if (kind === 'accepted') {
      this.model.propose(event);
      this.takeOff();
    }
  }

  reply(label, from, atMicros) {
    const { proposer, replied } = this.round;
    if (!replied.has(from)) {
      replied.add(from);
      if (this.sent.push({ label, from, to: proposer }) === 1) {
        this.departsMicros = atMicros + TOGETHER_MICROS;
      }
    }
  }

  takeOff() {
    this.current = this.sent.length > 0 ? { slot: this.round.slot, messages: this.sent.splice(0) } : null;
  }

  /** Whether the accept for a slot is on its way to a node. */
  isArriving(name, slot) {
    return this.current?.slot === slot && this.current.messages.some(({ label, to }) => label === 'accept' && to === name);
  }
}
