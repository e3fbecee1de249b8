// The time slider. Keeps the events of a live cluster or of a recording, and sets the model to the state at any moment between them.
//
// Events are replayed in the order of their nodes' clocks, not in the order of their arrival. Each node reports in batches of its own, so
// the news that a slot was chosen can arrive before the votes for it.
//
// The player is the page's only clock. It stands still while messages are in flight, and catches up afterwards.

import { byId, clock, setAttribute, setHidden, setText } from './dom.js';
import { FLIGHT_MILLIS, Flights } from './flights.js';
import { after, listen } from './lifetime.js';
import { Model } from './model.js';
import { words } from './timeline.js';

/** How far a live page can be rewound. */
const KEPT_MILLIS = 120000;

/** A paused live page keeps older events too, so that its position stays valid, but no more than this number. */
const KEPT_ENTRIES = 50000;

/** How long a live event waits for earlier events of other nodes, which report every 200 ms. */
const REORDER_MILLIS = 300;

/** The events of an interruption up to this length are shown as if they had arrived in time. */
const FAILOVER_MILLIS = 8000;

/** How long the page says that a button had nowhere to go. */
const REMARK_MILLIS = 6000;

/** The events at which stepping stops. */
const STEPS = new Set(['leader-missed', 'prepare', 'promised', 'rejected', 'elected', 'stepped-down', 'accepted', 'chosen', 'applied',
  'role-stopped', 'role-failed', 'role-failed-permanently', 'role-up']);

const isStep = ({ event }) => STEPS.has(event?.kind);
const apply = (model, { status, event }) => (status ? model.configure(status) : model.take(event));

export class Player {
  /**
   * @param isRecording whether all entries are kept, and nothing follows the last one
   * @param onJump called after the user has moved the position or changed the mode, and when messages have arrived
   */
  constructor(isRecording, onJump) {
    this.isRecording = isRecording;
    this.onJump = onJump;
    /** In order of time: { at, event } or { at, status }, where `at` is in milliseconds since 1970. */
    this.entries = [];
    /** Invariant: `model` has taken the discarded entries and those before this index, and `base` has taken only the discarded entries. */
    this.next = 0;
    this.model = new Model(() => this.now());
    this.flights = new Flights(this.model);
    /** Live entries that the clock has not reached, in order of time. Each has `dueAt`, in terms of performance.now(). */
    this.pending = [];
    this.baseAt = 0;
    this.base = new Model(() => this.baseAt);
    /** One of live, playing, paused. */
    this.mode = isRecording ? 'paused' : 'live';
    /** The moment that is shown, unless the mode is live. */
    this.position = 0;
    /** While playing, the position that would be shown if no messages had stopped the clock. */
    this.goal = 0;
    /** The event that the user has stepped to; null after any other move. */
    this.step = null;
    /** Why the last move went nowhere: { text, until }; null after any other move. */
    this.remark = null;
    /** The time of the earliest status. There is nothing to show before it. */
    this.firstStatus = Infinity;
    /** How far the serving node's clock is ahead of the browser's. */
    this.skew = 0;
    /** The time up to which events are the past of a new stream. */
    this.connectedAt = Infinity;
    this.tickedAt = performance.now();
    this.listen();
  }

  listen() {
    const on = (id, name, act) => byId(id).addEventListener(name, (event) => { this.remark = null; act(event); this.onJump(); });
    on('play', 'click', () => this.toggle());
    on('election', 'click', () => { this.rewindToElection(); byId('position').focus({ preventScroll: true }); });
    on('back', 'click', () => this.stepBack());
    on('forward', 'click', () => this.stepForward());
    on('live', 'click', () => this.goLive());
    on('position', 'input', ({ target }) => this.slideTo(target.valueAsNumber, Number(target.max)));
    const keys = { ArrowLeft: this.stepBack, ArrowDown: this.stepBack, ArrowRight: this.stepForward, ArrowUp: this.stepForward, ' ': this.toggle };
    listen(document, 'keydown', (event) => {
      if (keys[event.key] && this.ownsKey(event)) {
        event.preventDefault();
        this.remark = null;
        keys[event.key].call(this);
        this.onJump();
      }
    });
    // The time in a hidden tab doesn't count.
    listen(document, 'visibilitychange', () => { this.tickedAt = performance.now(); });
    setHidden(byId('live'), this.isRecording);
  }

  /** The slider takes all of its keys. Left and right step from anywhere on a rewound page, unless the focused element needs them. */
  ownsKey({ key, target, altKey, metaKey }) {
    if (altKey || metaKey || byId('player').hidden) {
      return false;
    }
    const isNear = this.mode !== 'live' || byId('player').contains(target);
    return target === byId('position') || (isNear && ['ArrowLeft', 'ArrowRight'].includes(key) && !target.closest('dialog, select, .scroll'));
  }

  /** The moment that is shown. */
  now() {
    if (this.mode !== 'live') {
      return this.position;
    }
    return this.flights.current ? this.end : Date.now() + this.skew - REORDER_MILLIS;
  }

  get start() {
    return Math.min(this.end, Math.max(this.firstStatus, this.baseAt));
  }

  get end() {
    return this.entries.at(-1)?.at ?? this.baseAt;
  }

  /** Adds a node's response to /v1/status. The first response also describes the time before it. */
  addStatus(status) {
    if (!this.base.config) {
      this.base.configure(status);
      this.model.configure(status);
    } else {
      this.insert(this.entries.length, { at: this.end, status });
    }
  }

  addEvent(event) {
    const at = event.atMicros / 1000;
    if (event.kind === 'hello') {
      this.skew = at - Date.now();
      // After a failover, the new node's past contains the election that the page has just missed.
      const isFailover = this.connectedAt < Infinity && at - this.end < FAILOVER_MILLIS;
      this.connectedAt = isFailover ? this.end : at;
      if (!isFailover) {
        this.skipFlights();
      }
    } else if (event.kind === 'status') {
      this.firstStatus = Math.min(this.firstStatus, at);
    }
    // The past that a node sends to a new page is not shown in slow motion.
    if (this.mode === 'live' && at > this.connectedAt) {
      this.pending.splice(this.pending.findLastIndex((entry) => entry.at <= at) + 1, 0, { at, event, dueAt: performance.now() + REORDER_MILLIS });
    } else {
      this.keep({ at, event });
    }
  }

  /** Adds an event of the page itself, after everything that it has received. */
  addOwnEvent(event) {
    this.addEvent({ ...event, atMicros: 1000 * Math.max(Date.now() + this.skew, this.end, this.pending.at(-1)?.at ?? 0) });
  }

  keep({ at, event }) {
    const before = this.entries.findLastIndex((entry) => entry.at <= at);
    // Events are sent again after a reconnect or a switch to another node.
    for (let index = before; this.entries[index]?.at === at; index--) {
      const known = this.entries[index].event;
      if (event.n && known?.n === event.n && known.node === event.node) {
        return;
      }
    }
    this.insert(before + 1, { at, event });
  }

  insert(index, entry) {
    this.entries.splice(index, 0, entry);
    if (this.mode === 'live' || index < this.next) {
      this.next++;
      apply(this.model, entry);
    }
    if (!this.isRecording) {
      this.discardOld();
    }
  }

  discardOld() {
    while (this.entries.length > KEPT_ENTRIES || (this.mode === 'live' && this.entries[0].at < this.end - KEPT_MILLIS)) {
      if (this.next === 0) {
        this.moveTo(1);
        this.step = null;
      }
      const oldest = this.entries.shift();
      this.next--;
      this.baseAt = Math.max(this.baseAt, oldest.at);
      apply(this.base, oldest);
    }
  }

  /** Makes the model take exactly the given number of entries. It gets to an earlier state by starting over from the base. */
  moveTo(count) {
    if (count < this.next) {
      this.model.copyFrom(this.base);
      this.next = 0;
    }
    while (this.next < count) {
      this.position = this.entries[this.next].at;
      apply(this.model, this.entries[this.next++]);
    }
  }

  /** Drops the messages in flight, and keeps the entries that waited for them. */
  skipFlights() {
    clearTimeout(this.landing);
    this.flights.clear();
    this.pending.splice(0).forEach((entry) => this.keep(entry));
  }

  /** Whether the clock stops before an entry, because messages must arrive first. */
  stopsBefore({ event }, lag) {
    if (!this.flights.current && event && this.flights.precede(event, lag)) {
      this.landing = after(FLIGHT_MILLIS, () => { this.flights.land(); this.onJump(); });
    }
    return this.flights.current !== null;
  }

  advanceLive() {
    const now = performance.now();
    const due = this.pending.findLastIndex(({ dueAt }) => dueAt <= now) + 1;
    let taken = 0;
    while (taken < due && !this.stopsBefore(this.pending[taken], now - this.pending[taken].dueAt)) {
      this.keep(this.pending[taken++]);
    }
    this.pending.splice(0, taken);
  }

  advancePlaying(passed) {
    const speed = Number(byId('speed').value);
    this.goal = Math.min(this.end, this.goal + passed * speed);
    const { entries, goal } = this;
    while (entries[this.next]?.at <= goal && !this.stopsBefore(entries[this.next], (goal - entries[this.next].at) / speed)) {
      this.moveTo(this.next + 1);
    }
    if (!this.flights.current) {
      this.position = goal;
      if (goal === this.end) {
        this.reachEnd();
      }
    }
  }

  seek(position) {
    this.skipFlights();
    this.moveTo(this.entries.findLastIndex(({ at }) => at <= position) + 1);
    this.position = position;
    this.step = null;
  }

  pause() {
    if (this.mode === 'live') {
      this.position = this.end;
    }
    this.mode = 'paused';
    this.skipFlights();
  }

  /** Plays from the current position, or from the start if a recording is at its end. */
  play() {
    const isOutside = this.position < this.start || (this.isRecording && this.position >= this.end);
    this.seek(isOutside ? this.start : this.position);
    this.mode = 'playing';
    this.goal = this.position;
    this.tickedAt = performance.now();
  }

  toggle() {
    if (this.mode === 'paused') {
      this.play();
    } else {
      this.pause();
    }
  }

  goLive() {
    if (this.mode !== 'live') {
      this.seek(this.end);
      this.mode = 'live';
    }
  }

  slideTo(offset, length) {
    this.pause();
    if (offset < length) {
      this.seek(this.start + offset);
    } else {
      this.reachEnd();
    }
  }

  reachEnd() {
    if (this.isRecording) {
      this.seek(this.end);
      this.pause();
    } else {
      this.goLive();
    }
  }

  stepBack() {
    const { start, next, step } = this;
    this.stepTo(this.entries.findLastIndex((entry, index) => index < next && entry.at >= start && entry.event !== step && isStep(entry)), 'There is no earlier message.');
  }

  /** Goes to the start of the previous election: the winner's timeout or, if it took over without a timeout, its prepare. */
  rewindToElection() {
    this.skipFlights();
    const { start, next, entries } = this;
    const last = (before, matches) => entries.findLastIndex(({ at, event }, index) => index < before && at >= start && event && matches(event));
    const elected = last(next, ({ kind }) => kind === 'elected');
    const winner = entries[elected]?.event;
    const prepared = last(elected, ({ kind, ballot }) => kind === 'prepare' && ballot === winner.ballot);
    const cause = last(prepared, ({ kind, node }) => kind === 'elected' || (kind === 'leader-missed' && node === winner.node));
    this.stepTo(entries[cause]?.event.kind === 'leader-missed' ? cause : prepared >= 0 ? prepared : elected,
      this.mode === 'live' ? 'There was no election in the time that the slider covers.' : 'There is no earlier election.');
  }

  stepForward() {
    this.stepTo(this.entries.findIndex((entry, index) => index >= this.next && isStep(entry)), 'There is no later message.');
  }

  /** @param index the entry to show, or -1 to change nothing and show the remark */
  stepTo(index, remark) {
    if (index < 0) {
      this.remark = { text: remark, until: performance.now() + REMARK_MILLIS };
      return;
    }
    this.pause();
    this.moveTo(index + 1);
    ({ at: this.position, event: this.step } = this.entries[index]);
  }

  /** Advances the clock, and draws the controls. */
  tick() {
    const passed = performance.now() - this.tickedAt;
    this.tickedAt += passed;
    if (this.mode === 'playing') {
      this.advancePlaying(passed);
    } else if (this.mode === 'live') {
      this.advanceLive();
    }
    const isLive = this.mode === 'live';
    const length = Math.ceil(this.end - this.start);
    const moment = isLive ? 'now' : `${clock(this.position)}.${String(Math.floor(this.position % 1000)).padStart(3, '0')}`;
    const note = this.step ? `${words(this.step)}.` : isLive || this.isRecording ? '' : 'This is the past. The cluster keeps running.';
    setAttribute(byId('position'), 'max', String(length));
    byId('position').value = isLive ? length : this.position - this.start;
    setAttribute(byId('position'), 'aria-valuetext', moment);
    setAttribute(byId('player'), 'data-mode', this.mode);
    setAttribute(byId('live'), 'aria-pressed', String(isLive));
    setText(byId('play'), this.mode === 'paused' ? 'Play' : 'Pause');
    setText(byId('moment'), moment);
    const remark = performance.now() < this.remark?.until ? this.remark.text : '';
    byId('step').classList.toggle('remark', remark !== '');
    setText(byId('step'), [note, remark].join(' ').trim() || 'Drag the slider to rewind, or step through the messages with the arrow keys.');
  }
}
