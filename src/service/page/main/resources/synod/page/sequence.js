// Slow motion: the messages of one slot as a sequence diagram, built from that slot's events.

import { byId, duration, el, list, setText, svg } from './dom.js';
import { votersOf } from './model.js';

const STEP_MILLIS = 700;

/** Maximum number of votes listed for one promise. */
const VOTES_NAMED = 3;

/**
 * Returns the steps of a slot: { from, to, label, text, kind } with the receivers in `to`, and kind: request, answer, failure, mark,
 * chosen, insight. A failure has no sender. The steps are in the protocol's order, because the nodes' clocks differ.
 */
export function stepsOf(model, slot) {
  const leader = slot.ballot?.split('.').slice(1).join('.');
  const election = model.elections.get(slot.ballot);
  return [...(election?.elected ? [...phase1(model, election, leader), ...sharedAcceptor(model, election.elected)] : []), ...phase2(model, slot, leader)];
}

/** Returns the step that names the acceptors that were down; none if all were up. */
function failure(names, answer, consequence) {
  const who = names.length === 1 ? `The acceptor of ${names[0]} is down, and does` : `The acceptors of ${list(names)} are down, and do`;
  return names.length === 0 ? [] : [{ from: null, to: names, label: 'down', kind: 'failure', text: `${who} not ${answer}. ${consequence}` }];
}

function phase1(model, election, leader) {
  const { ballot, promisedBy, fromSlot, atMicros } = election.elected;
  const answered = [...promisedBy, ...election.promised.keys()];
  const asked = model.askedAt(ballot, answered);
  const down = asked.filter((name) => !answered.includes(name) && model.wasAcceptorDown(name, atMicros));
  return [
    { from: leader, to: asked, label: 'prepare', kind: 'request',
      text: `Phase 1, once for all slots: ${leader} asks every acceptor for a promise to accept nothing below ballot ${ballot}, and for earlier votes from slot ${fromSlot} on.` },
    ...failure(down, 'promise', 'The promises of a quorum are enough.'),
    ...promisedBy.map((name) => ({ from: name, to: [leader], label: 'promise', kind: 'answer', text: `${name} promises, and ${report(model, election, name)}.` })),
  ];
}

/** Describes the votes in an acceptor's promise. No event lists them, so they are taken from the acceptor's earlier events. */
function report(model, { promised, elected: { ballot, fromSlot, recoverUpTo, atMicros } }, name) {
  if (recoverUpTo < fromSlot) {
    return `reports no vote from slot ${fromSlot} on`;
  }
  const isEarlier = (vote) => vote.node === name && vote.ballot !== ballot && vote.atMicros <= (promised.get(name) ?? atMicros);
  const votes = model.lastSlots(Infinity).filter(({ slot }) => slot >= fromSlot && slot <= recoverUpTo).flatMap((slot) => slot.votes.findLast(isEarlier) ?? []);
  if (votes.length === 0) {
    return `has no vote from slot ${fromSlot} on to report, as far as the page has seen`;
  }
  const named = votes.slice(0, VOTES_NAMED).map((vote) => `slot ${vote.slot} at ballot ${vote.ballot}`);
  return `reports its vote for ${list(votes.length > VOTES_NAMED ? [...named, 'more'] : named)}`;
}

/** Explains why a new leader misses nothing: an acceptor that promised has voted for the last slot chosen under an earlier leader. */
function sharedAcceptor(model, { ballot, promisedBy, fromSlot, recoverUpTo, atMicros }) {
  const before = model.lastSlots(Infinity).map((slot) => slot.firstChosen)
    .findLast((chosen) => chosen && chosen.ballot !== ballot && (chosen.slot < fromSlot || (chosen.slot <= recoverUpTo && chosen.atMicros < atMicros)));
  // Also empty if the members changed in between.
  const shared = before?.acceptedBy.filter((name) => promisedBy.includes(name)) ?? [];
  if (shared.length === 0) {
    return [];
  }
  const consequence = before.slot < fromSlot ? `The new leader knew that slot already; otherwise ${shared[0]} would have reported it.`
    : 'So the new leader learns of that value, and proposes it again.';
  return [{ from: shared[0], to: shared, label: 'in both', kind: 'insight',
    text: `Nothing is lost: the old quorum (${before.acceptedBy.join(', ')}), which chose slot ${before.slot}, and the new one (${promisedBy.join(', ')}) share ${list(shared)}. ${consequence}` }];
}

function phase2(model, reported, leader) {
  const { slot, ballot, accepted, chosen, applied, writes } = reported;
  const start = chosen ? chosen.atMicros - chosen.micros : Math.min(...accepted.values(), ...applied.values());
  const since = (at) => `+${duration(Math.max(0, at - start) / 1000)}`.replace(' ', '\u00a0');
  const inOrder = (times) => [...times].sort((a, b) => a[1] - b[1]);
  const isLate = (name) => chosen !== null && !chosen.acceptedBy.includes(name);
  // The leader's report names voters whose own reports may be missing.
  const voters = votersOf({ accepted: new Map(inOrder(accepted)), chosen });
  const when = (name) => (accepted.has(name) ? ` (${since(accepted.get(name))})` : '');
  const votes = voters.map((name) => ({ from: name, to: [leader], label: 'accepted', kind: 'answer',
    text: isLate(name) ? `${name} votes too${when(name)}, but the leader has counted a quorum before this reply arrives.` : `${name} has the value on disk and votes for it${when(name)}.` }));
  const [learner] = applied.keys();
  // A follower that counts the votes itself can learn a slot that the leader announces later, or never.
  const early = model.config?.quorums?.phase2 > 1 ? ' A follower that waits for this slot may learn it first, by counting the votes itself.' : '';
  const learners = (model.config?.nodes ?? []).filter(({ roles }) => roles.includes('learner')).map(({ name }) => name);
  // A learner that catches up reports many slots in one event, which the page may have skipped.
  const caughtUp = learners.filter((name) => !applied.has(name) && model.node(name).status?.slots.applied >= slot);
  return [
    leader && { from: leader, to: model.askedAt(ballot, voters), label: 'accept', kind: 'request',
      text: `Phase 2: ${leader} asks every acceptor to accept ${writes ?? (writes === null ? 'an internal command' : 'a value')} for slot ${slot} at ballot ${ballot}.` },
    ...failure(model.absentFrom(reported), 'vote', chosen || learner ? 'The other acceptors are still a quorum.' : 'The slot stays open until a quorum has voted.'),
    ...votes.filter(({ from }) => !isLate(from)),
    chosen && { from: leader, to: learners, label: 'chosen', kind: 'chosen',
      text: `A quorum has accepted: slot ${slot} is chosen (${since(chosen.atMicros)}). ${leader} notifies every learner.${early}` },
    !chosen && learner && { from: learner, to: [], label: 'chosen', kind: 'chosen',
      text: `A quorum has accepted slot ${slot}, but the page has not received the leader's report, so votes may be missing here.${early}` },
    ...votes.filter(({ from }) => isLate(from)),
    ...inOrder(applied).map(([name, at]) => ({ from: name, to: [], label: 'applied', kind: 'mark', text: `The learner of ${name} applies it (${since(at)}).` })),
    ...caughtUp.map((name) => ({ from: name, to: [], label: 'applied', kind: 'mark', text: `The learner of ${name} has applied it too.` })),
  ].filter(Boolean);
}

/** Draws a step's row of the diagram. Horizontal positions are percentages, so that the row fits any width. */
function picture({ from, to, label, kind }, lanes) {
  const x = (name) => `${(100 * (Math.max(0, lanes.indexOf(name)) + 0.5)) / lanes.length}%`;
  const dot = (name) => svg('circle', { cx: x(name), cy: 22, r: 4 });
  const arrow = (name) => [
    svg('line', { class: 'arrow', x1: x(from), x2: x(name), y1: 22, y2: 22 }),
    svg('svg', { x: x(name), y: 22 }, svg('path', { d: `M0 0 l${lanes.indexOf(name) > lanes.indexOf(from) ? -9 : 9} -4 v8 z` })),
  ];
  const caption = (name) => svg('text', { x: x(name), y: 13, 'text-anchor': 'middle' }, label);
  const cross = (name) => svg('svg', { x: x(name), y: 22 }, svg('path', { class: 'cross', d: 'M-5 -5 L5 5 M-5 5 L5 -5' }));
  const marks = kind === 'failure' ? [...to.map(caption), ...to.map(cross)]
    : [dot(from), ...to.filter((name) => name !== from).flatMap(kind === 'insight' ? dot : arrow), caption(from)];
  return svg('svg', { 'aria-hidden': 'true' },
    ...lanes.map((name) => svg('line', { class: 'lane', x1: x(name), x2: x(name), y1: 0, y2: '100%' })), ...marks);
}

export class Sequence {
  constructor(model) {
    this.model = model;
    this.timer = null;
    this.slot = null;
    byId('replay').addEventListener('click', () => this.play());
  }

  follow(slot) {
    this.slot = slot;
    byId('replay').hidden = false;
    this.play();
  }

  play() {
    clearInterval(this.timer);
    const steps = stepsOf(this.model, this.slot);
    const lanes = this.model.config.nodes.map((node) => node.name);
    const lines = steps.map((step) => el('li', { class: `later ${step.kind}` }, picture(step, lanes), el('p', {}, step.text)));
    byId('diagram').replaceChildren(...lanes.map((name) => el('b', {}, name)));
    byId('steps').replaceChildren(...lines);
    setText(byId('motion-note'), `Slot ${this.slot.slot}${this.slot.ballot ? `, ballot ${this.slot.ballot}` : ''}: ${steps.length} steps. Times count from the first accept, on each node's clock.`);
    const isCalm = matchMedia('(prefers-reduced-motion: reduce)').matches;
    byId('motion').scrollIntoView({ block: 'nearest' });
    let at = 0;
    const advance = () => {
      if (at === steps.length) {
        clearInterval(this.timer);
        return;
      }
      lines[at++].classList.remove('later');
    };
    if (isCalm) {
      steps.forEach(advance);
    } else {
      advance();
      this.timer = setInterval(advance, STEP_MILLIS);
    }
  }
}
