// The log's last slots as columns, with a row for each node. The Cluster view and the Paxos view share the strip.

import { byId, duration, el, list, number, setAttribute, setHidden, setText } from './dom.js';
import { capitalized, votersOf } from './model.js';

/** The number of slots through which the user can scroll. */
const COLUMNS = 40;

/** The number of last columns that every screen shows. */
const COLUMNS_SEEN = 3;

const hasQuorum = (slot, model) => slot.chosen !== null || slot.accepted.size >= model.config.quorums.phase2;

/** Whether a slot is known to be chosen, although the reports of the votes that chose it are late or were not sampled. */
const lacksVotes = (slot, model) => stateOf(slot, model) !== 'accepted' && !hasQuorum(slot, model);

function stateOf(slot, model) {
  if (slot.commands?.noOp || (slot.chosen && slot.bytes === 0)) {
    return 'no-op';
  }
  if (model.isAppliedEverywhere(slot)) {
    return 'applied';
  }
  return hasQuorum(slot, model) || slot.applied.size > 0 ? 'chosen' : 'accepted';
}

const contentOf = ({ writes, bytes }) => writes ?? (bytes === 0 ? 'no-op' : writes === null ? 'internal command' : 'not reported');

/** Describes a slot in text. */
function describe(slot, model) {
  const by = votersOf(slot).sort();
  const parts = [`Slot ${slot.slot}${slot.ballot ? `, ballot ${slot.ballot}` : ''}: ${stateOf(slot, model)}.`];
  if (by.length > 0) {
    parts.push(`Accepted by ${list(by)}.`);
  }
  if (lacksVotes(slot, model)) {
    parts.push('A quorum has accepted it, but not all votes have been reported.');
  }
  if (slot.chosen) {
    parts.push(`Chosen by ${list(slot.chosen.acceptedBy)} in ${duration(slot.chosen.micros / 1000)}.`);
  }
  parts.push(`Content: ${contentOf(slot)}.`);
  return parts.join(' ');
}

/** Describes the slot in the last column, if there is one. */
function caption(slot, model) {
  if (!slot) {
    return 'Waiting for the next write.';
  }
  const name = `${slot.writes === null ? 'internal slot' : 'slot'} ${number(slot.slot)}`;
  if (slot.chosen) {
    return `${list(slot.chosen.acceptedBy)} chose ${name} in ${duration(slot.chosen.micros / 1000)}.`;
  }
  if (stateOf(slot, model) !== 'accepted') {
    return `A quorum chose ${name}.`;
  }
  const isStuck = model.acceptors().up.length < model.config.quorums.phase2;
  return `${capitalized(name)} is open, with ${tally(slot, model)}.${isStuck ? ' It waits for an acceptor to return.' : ''}`;
}

const tally = (slot, model) => `${votersOf(slot).length} of ${model.config.quorums.phase2} votes`;

/** The acceptors that were down when a slot was chosen, and have run since. Nobody asks them to vote in it later. */
const missedBy = (slot, model) => (slot.chosen ? model.absentFrom(slot).filter((name) => model.hasAcceptorReturned(name, slot.chosen.atMicros)) : []);

/** Explains the marks of missed slots; empty if there are none. */
function describeMissed(slots, model) {
  const names = [...new Set(slots.flatMap((slot) => missedBy(slot, model)))].sort();
  return names.length === 0 ? '' : ` What ${list(names)} missed is safe, because any two quorums overlap.`;
}

/** Returns a write of this page that has no slot, because no leader can propose it; undefined if there is none. */
function unproposed(columns, model) {
  const isProposed = (writes) => columns.some(({ slot }) => slot.writes === writes && stateOf(slot, model) === 'accepted');
  return model.leader() ? undefined : model.unanswered.find((writes) => !isProposed(writes));
}

function describeUnproposed(model) {
  const [up, needed] = [model.acceptors().up.length, model.config.quorums.phase1];
  return `The write waits for a leader${up < needed ? `: an election needs ${needed} acceptors, and ${up} can vote` : ''}.`;
}

/** Returns the latest columns: { slot, folded }, where `folded` counts the internal slots before the slot. */
function columnsOf(model, count, showsAll) {
  const columns = [];
  let folded = 0;
  for (const slot of model.lastSlots(Infinity)) {
    if (slot.writes === null && !showsAll) {
      folded++;
    } else {
      columns.push({ slot, folded });
      folded = 0;
    }
  }
  return columns.slice(-count);
}

/** Returns the class and the text of a node's mark in a slot. */
function markOf(name, slot, model) {
  if (votersOf(slot).includes(name)) {
    return !slot.chosen ? ['on', 'voted'] : slot.chosen.acceptedBy.includes(name) ? ['on quorum', 'voted'] : ['on late', 'also voted'];
  }
  if (missedBy(slot, model).includes(name)) {
    return ['missed', 'missed'];
  }
  if (model.absentFrom(slot).includes(name)) {
    return ['down', 'down'];
  }
  if (lacksVotes(slot, model) && model.config.acceptors.includes(name)) {
    return ['unreported', ''];
  }
  return slot.applied.has(name) || model.node(name).status?.slots.applied >= slot.slot ? ['learned', 'learned'] : ['', ''];
}

export class Strip {
  /** @param isArriving returns whether the picture still shows an accept in flight, given a node and a slot number */
  constructor(model, isArriving, onChoose, onStop) {
    this.model = model;
    this.isArriving = isArriving;
    this.onChoose = onChoose;
    this.onStop = onStop;
    this.chosen = null;
    /** The event that chose the last slot shown, if that slot is chosen. */
    this.lastChosen = null;
    /** The column of a write that has no slot yet. */
    this.waiting = el('div', { class: 'slot waiting' });
    this.cells = [];
    this.rows = [];
    this.config = null;
    // :hover doesn't work here: on touch screens it stays on the element touched last, and it begins when the strip appears under a resting pointer.
    this.isPointedAt = false;
    ['pointermove', 'pointerdown'].forEach((name) => byId('strip').addEventListener(name, () => { this.isPointedAt = true; }));
    byId('strip').addEventListener('pointerleave', () => { this.isPointedAt = false; });
    this.isAtEnd = true;
    byId('strip').addEventListener('scroll', ({ target }) => { this.isAtEnd = target.scrollLeft + target.clientWidth >= target.scrollWidth - 2; });
  }

  /** Moves the strip into the current view, if that view has a place for it. */
  place() {
    const place = [...document.querySelectorAll('.log-place')].find((each) => !each.closest('[hidden]'));
    if (place && !place.contains(byId('log'))) {
      place.append(byId('log'));
      place.previousElementSibling.querySelector('.hint').append(byId('sampling'));
      this.isPointedAt = false;
      this.isAtEnd = true;
      byId('strip').scrollLeft = byId('strip').scrollWidth;
    }
  }

  draw(isLive) {
    const { model } = this;
    const strip = byId('strip');
    this.drawNodes(isLive);
    // No column moves while the pointer is over the strip or it has keyboard focus. A click also sets the focus, but not :focus-visible.
    const isHeld = this.cells.length > 0 && (this.isPointedAt || strip.querySelector(':focus-visible') !== null);
    const latest = columnsOf(model, COLUMNS, byId('internal').checked);
    const columns = isHeld ? this.heldColumns(latest, isLive) : latest;
    while (this.cells.length < columns.length) {
      this.add();
    }
    while (this.cells.length > columns.length) {
      this.cells.pop().button.remove();
    }
    columns.forEach(({ slot, folded }, at) => {
      const cell = this.cells[at];
      Object.assign(cell, { slot, folded });
      setAttribute(cell.button, 'data-state', stateOf(slot, model));
      setAttribute(cell.button, 'data-folded', String(folded > 0));
      setAttribute(cell.button, 'aria-pressed', String(slot.slot === this.chosen));
      this.rows.forEach(({ name }, row) => {
        const [kind, text] = this.isArriving(name, slot.slot) ? ['arriving', 'accept…'] : markOf(name, slot, model);
        setAttribute(cell.marks[row], 'class', kind);
        setText(cell.marks[row], text);
      });
      setText(cell.operation, contentOf(slot).replace(' ', '\n'));
      setText(cell.number, String(slot.slot));
      setText(cell.ballot, stateOf(slot, model) === 'accepted' ? `: ${tally(slot, model)}` : slot.ballot ? ` at ${slot.ballot}` : '');
    });
    const last = columns.at(-1)?.slot;
    const writes = unproposed(columns, model);
    this.lastChosen = last?.chosen;
    this.drawWaiting(writes);
    const missed = describeMissed(columns.slice(-COLUMNS_SEEN).map(({ slot }) => slot), model);
    const isOpen = last && stateOf(last, model) === 'accepted';
    setText(byId('latest'), writes && !isOpen ? describeUnproposed(model) : caption(last, model) + missed);
    if (this.isAtEnd && !isHeld) {
      strip.scrollLeft = strip.scrollWidth;
    }
    const every = model.sampleInterval;
    setText(byId('sampling'), isHeld ? 'Paused scrolling while you inspect it.' : every > 1 ? `Under this load, one slot in ${every} is shown.` : '');
  }

  /** Returns the shown slots with their current votes, followed by the later slots for which there is room. */
  heldColumns(latest, isLive) {
    // A slot that the model lacks is too old for it or, after a rewind, still to come.
    const shown = this.cells.map(({ slot, folded }) => ({ slot: this.model.slots.get(slot.slot) ?? (isLive && slot), folded })).filter(({ slot }) => slot);
    return [...shown, ...latest.filter(({ slot }) => slot.slot > (shown.at(-1)?.slot.slot ?? 0))].slice(0, COLUMNS);
  }

  drawWaiting(writes) {
    if (!writes) {
      this.waiting.remove();
    } else if (byId('strip').lastChild !== this.waiting) {
      this.waiting.replaceChildren(el('b', {}, writes.replace(' ', '\n')), ...this.rows.map(() => el('i')), el('small', {}, 'no slot yet'));
      byId('strip').append(this.waiting);
    }
  }

  drawNodes(isLive) {
    const { model } = this;
    if (this.config !== model.config) {
      this.config = model.config;
      this.cells.splice(0).forEach((cell) => cell.button.remove());
      this.rows = this.config.nodes.map(({ name }) => {
        const label = `Stop the acceptor of ${name} for 10 seconds`;
        return { name, state: el('span'), stop: el('button', { type: 'button', title: label, 'aria-label': label, click: () => this.onStop(name) }, 'Stop') };
      });
      byId('voters').replaceChildren(...this.rows.map(({ name, state, stop }) => el('div', {}, el('b', {}, name), state, stop)));
    }
    for (const { name, state, stop } of this.rows) {
      const { text, tone } = model.standing(name);
      setText(state, text);
      setAttribute(state, 'data-tone', tone);
      setHidden(stop, !model.may('chaos'));
      stop.disabled = !isLive || model.role(name, 'acceptor').state !== 'up';
    }
  }

  add() {
    const cell = { operation: el('b'), marks: this.rows.map(() => el('i')), number: el('span'), ballot: el('span'), slot: null };
    const show = () => setText(byId('slot-detail'), describe(cell.slot, this.model));
    const choose = () => {
      this.cells.forEach((each) => setAttribute(each.button, 'aria-pressed', String(each === cell)));
      this.onChoose(cell.slot);
    };
    cell.button = el('button', { type: 'button', class: 'slot', focus: show, mouseenter: show, click: choose },
      cell.operation, ...cell.marks, el('small', {}, cell.number, cell.ballot));
    this.cells.push(cell);
    byId('strip').append(cell.button);
  }
}
