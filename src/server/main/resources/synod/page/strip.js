// The log's last slots as a strip, with a mark for each acceptor that is known to have accepted.

import { byId, duration, el, list, number, setAttribute, setText } from './dom.js';
import { votersOf } from './model.js';

const WIDTH = 28;
const FEWEST = 8;
const MOST = 60;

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

const command = (each) => `${each.op}${each.key === undefined ? '' : ` ${each.key}`}${each.value === undefined ? '' : ` = ${each.value}`}`;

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
  if (slot.commands) {
    const { commands, count } = slot.commands;
    const more = count > commands.length ? ` and ${count - commands.length} more` : '';
    parts.push(count === 0 ? 'A no-op.' : `Contains ${commands.map(command).join('; ')}${more}.`);
  }
  return parts.join(' ');
}

/** Describes the latest chosen slot that the page knows. */
export function latest({ lastChosen: last }) {
  return last ? `${list(last.acceptedBy)} chose slot ${number(last.slot)} in ${duration(last.micros / 1000)}.` : 'Waiting for the next write.';
}

export class Strip {
  constructor(model, onChoose) {
    this.model = model;
    this.onChoose = onChoose;
    this.chosen = null;
    this.cells = [];
    this.config = null;
    // :hover doesn't work here: on touch screens it stays on the element touched last.
    this.isPointedAt = false;
    byId('strip').addEventListener('pointerenter', () => { this.isPointedAt = true; });
    byId('strip').addEventListener('pointerleave', () => { this.isPointedAt = false; });
  }

  draw() {
    const strip = byId('strip');
    // Freeze the strip while the pointer is over it or it has keyboard focus. A click also sets the focus, but not :focus-visible.
    if (this.isPointedAt || strip.querySelector(':focus-visible')) {
      setText(byId('sampling'), 'Paused while you inspect it.');
      return;
    }
    if (this.config !== this.model.config) {
      this.config = this.model.config;
      this.cells.splice(0).forEach((cell) => cell.button.remove());
      byId('voters').replaceChildren(...this.config.acceptors.map((name) => el('span', {}, name)));
    }
    const fit = Math.max(FEWEST, Math.min(MOST, Math.floor(strip.clientWidth / WIDTH)));
    const slots = this.model.lastSlots(fit);
    const acceptors = this.model.config.acceptors;
    while (this.cells.length < slots.length) {
      this.add(acceptors);
    }
    while (this.cells.length > slots.length) {
      this.cells.pop().button.remove();
    }
    slots.forEach((slot, at) => {
      const cell = this.cells[at];
      cell.slot = slot;
      setAttribute(cell.button, 'data-state', stateOf(slot, this.model));
      setAttribute(cell.button, 'aria-pressed', String(slot.slot === this.chosen));
      setAttribute(cell.button, 'aria-label', `Slot ${slot.slot}: ${stateOf(slot, this.model)}`);
      const voters = votersOf(slot);
      const other = lacksVotes(slot, this.model) ? 'unreported' : '';
      acceptors.forEach((name, row) => setAttribute(cell.marks[row], 'class', voters.includes(name) ? 'on' : other));
      setText(cell.number, String(slot.slot));
    });
    setAttribute(strip, 'data-long-numbers', String(slots.at(-1)?.slot > 999));
    const every = this.model.sampleInterval;
    setText(byId('sampling'), every > 1 ? `Under this load, one slot in ${every} is shown.` : '');
  }

  add(acceptors) {
    const cell = { marks: acceptors.map(() => el('i')), number: el('span'), slot: null };
    const show = () => this.show(cell.slot);
    const choose = () => {
      this.cells.forEach((each) => setAttribute(each.button, 'aria-pressed', String(each === cell)));
      this.onChoose(cell.slot);
    };
    cell.button = el('button', { type: 'button', class: 'slot', focus: show, mouseenter: show, click: choose },
      ...cell.marks, cell.number);
    this.cells.push(cell);
    byId('strip').append(cell.button);
  }

  show(slot) {
    setText(byId('slot-detail'), describe(slot, this.model));
  }
}
