// The picture of the cluster: its nodes, their promises, the leader, the election timers, the latest quorum, and messages. Every message is one that a node
// has reported. Messages are slowed down, and a link shows one request and its reply at a time.

import { byId, el, setAttribute, setHidden, setText, svg } from './dom.js';
import { ballotOf, ballotText } from './model.js';

const FLIGHT_MILLIS = 800;

/** Distance from a node's centre at which a message appears and disappears. */
const CLEARANCE_PIXELS = 54;

/** Older messages are not shown, such as those that a node replays to a new page. */
const FRESH_MICROS = 2.5e6;

const PHASES = { following: 'until it suspects the leader', asking: 'for the pre-vote', preparing: 'to collect promises' };

/** The names of the messages that an acceptor's events stand for. */
const REPLIES = { promised: 'promise', accepted: 'accepted', rejected: 'rejected' };

const isCalm = () => matchMedia('(prefers-reduced-motion: reduce)').matches;

export class Picture {
  /** @param onStop called with a node whose acceptor the user wants to stop */
  constructor(player, onStop) {
    this.player = player;
    this.model = player.model;
    this.onStop = onStop;
  }

  build() {
    this.config = this.model.config;
    const count = this.config.nodes.length;
    // Coordinates are percentages, stretched to fill the picture.
    const angle = (at) => (2 * Math.PI * at) / count + (count === 2 ? Math.PI / 2 : 0);
    const lowest = -Math.cos(angle(Math.floor(count / 2)));
    this.nodes = new Map(this.config.nodes.map(({ name }, at) => {
      const x = 50 + 35 * Math.sin(angle(at));
      const y = count < 3 ? 46 : 19 + (61 * (1 - Math.cos(angle(at)))) / (1 + lowest);
      const button = el('button', { type: 'button', click: () => this.onStop(name) }, name);
      const [note, promise] = [el('span'), el('small')];
      const ring = el('div', { class: 'timer', role: 'img', 'data-node': name });
      const item = el('div', { class: 'node', 'data-above': y < 45 }, ring, button, el('p', {}, note, promise));
      Object.assign(item.style, { left: `${x}%`, top: `${y}%` });
      const lane = el('div', { 'aria-hidden': 'true' });
      return [name, { x, y, item, button, note, promise, ring, lane, link: svg('line', { x1: `${x}%`, y1: `${y}%` }), isBusy: false, arrivingSlot: null }];
    }));
    const all = [...this.nodes.values()];
    this.still = el('div', { 'aria-hidden': 'true' });
    this.shownStep = null;
    byId('picture').replaceChildren(svg('svg', { 'aria-hidden': 'true' }, ...all.map(({ link }) => link)), ...all.flatMap(({ item, lane }) => [item, lane]), this.still);
  }

  draw() {
    const { model, mode, step } = this.player;
    if (this.config !== model.config) {
      this.build();
    }
    const leader = this.nodes.get(model.leader()?.node);
    const { all, up, unknown } = model.acceptors();
    // A new leader's lines must not show the quorum of its predecessor.
    const quorum = model.lastChosen && this.nodes.get(ballotOf(model.lastChosen.ballot).proposer) === leader ? model.lastChosen.acceptedBy : [];
    for (const [name, node] of this.nodes) {
      const { text, tone } = model.standing(name);
      const canStop = mode === 'live' && up.includes(name) && model.may('chaos');
      const promised = model.contact(name) === 'heard' && model.node(name).status.promised;
      setText(node.note, text);
      setText(node.promise, promised ? `promised ${ballotText(promised)}` : '');
      setAttribute(node.item, 'data-tone', tone);
      setAttribute(node.item, 'data-leader', String(node === leader));
      setAttribute(node.button, 'aria-label', canStop ? `Stop the acceptor of ${name}` : name);
      setAttribute(node.item, 'data-acts', String(step?.node === name));
      drawTimer(node.ring, name, model.timer(name));
      node.button.disabled = !canStop;
      // Slowed-down messages must not outlive the acceptor that sent them.
      setHidden(node.lane, mode === 'paused' || (all.includes(name) && !up.includes(name)));
      setAttribute(node.link, 'class', !up.includes(name) ? 'broken' : quorum.includes(name) ? 'counted' : '');
      setAttribute(node.link, 'x2', `${(leader ?? node).x}%`);
      setAttribute(node.link, 'y2', `${(leader ?? node).y}%`);
    }
    const { phase1, phase2 } = this.config.quorums;
    const tally = `${up.length} of ${all.length} can vote${unknown.length > 0 ? `, ${unknown.length} unknown` : ''}; quorum is ${phase2}${phase1 === phase2 ? '' : ` (${phase1} for elections)`}.`;
    if (byId('votes').textContent !== tally) {
      byId('votes').replaceChildren(...all.map((name, at) => el('i', { 'data-on': at < up.length, 'data-quorum': at === phase2 - 1 })), tally);
    }
    this.drawStep(step);
    if (mode === 'paused') {
      model.answers.clear();
      model.heartbeats.clear();
    } else {
      this.startMessages();
    }
  }

  /** Shows the messages of the event that the user has stepped to, each a short way along its link. */
  drawStep(step) {
    if (step === this.shownStep) {
      return;
    }
    this.shownStep = step;
    const from = this.nodes.get(step?.node);
    this.still.replaceChildren(...(from ? this.messagesOf(step) : []).filter(([, to]) => to !== step.node && this.nodes.has(to)).map(([label, name]) => {
      const to = this.nodes.get(name);
      const message = el('span', { class: `message ${label}` }, `${label} → ${name}`);
      Object.assign(message.style, { left: `${from.x + 0.45 * (to.x - from.x)}%`, top: `${from.y + 0.45 * (to.y - from.y)}%` });
      return message;
    }));
  }

  /** Returns [label, receiver] for each message that an event's node sent. */
  messagesOf({ kind, ballot }) {
    if (kind === 'prepare') {
      return this.config.acceptors.map((name) => [kind, name]);
    }
    return kind in REPLIES ? [[REPLIES[kind], ballotOf(ballot).proposer]] : [];
  }

  startMessages() {
    const { model } = this;
    for (const [name, event] of model.answers) {
      const node = this.nodes.get(name);
      if (!node?.isBusy) {
        model.answers.delete(name);
        const proposer = this.nodes.get(ballotOf(event.ballot).proposer);
        if (node && proposer && proposer !== node && model.newestMicros - event.atMicros < FRESH_MICROS) {
          this.exchange(proposer, node, event.kind === 'elected' ? this.phase1With(name, event) : ['accept', 'accepted'], event.slot);
        }
      }
    }
    for (const [name, sender] of model.heartbeats) {
      const [from, to] = [this.nodes.get(sender), this.nodes.get(name)];
      if (from && to && !to.isBusy && !isCalm()) {
        fly(to.lane.appendChild(el('span', { class: 'heartbeat' })), from, to);
      }
    }
    model.heartbeats.clear();
  }

  /** Every acceptor is sent a prepare, but one that is down or has promised a higher ballot returns no promise. */
  phase1With(name, { ballot, promisedBy }) {
    return promisedBy?.includes(name) || this.model.elections.get(ballot)?.promised.has(name) ? ['prepare', 'promise'] : ['prepare'];
  }

  /** Whether the user sees the accept for a slot on its way to a node. */
  isArriving(name, slot) {
    const node = this.nodes.get(name);
    return node.arrivingSlot === slot && !node.lane.closest('[hidden]');
  }

  async exchange(proposer, acceptor, [request, reply], slot) {
    acceptor.isBusy = true;
    acceptor.arrivingSlot = slot;
    for (const [label, from, to] of [[request, proposer, acceptor], [reply, acceptor, proposer]].filter(([each]) => each)) {
      await fly(acceptor.lane.appendChild(el('span', { class: `message ${label}` }, label)), from, to);
      acceptor.arrivingSlot = null;
    }
    acceptor.isBusy = false;
  }
}

/** Draws the share of a proposer's timeout that remained at its latest report. The page never runs a timer of its own. */
function drawTimer(ring, name, timer) {
  setHidden(ring, !timer);
  if (timer) {
    const text = `Election timer of ${name}: ${timer.remainingMillis} of ${timer.timeoutMillis} ms left ${PHASES[timer.phase]}`;
    ring.style.setProperty('--left', (timer.remainingMillis / Math.max(1, timer.timeoutMillis)).toFixed(2));
    setAttribute(ring, 'data-phase', timer.phase);
    setAttribute(ring, 'aria-label', text);
    setAttribute(ring.parentElement, 'title', text);
  } else {
    ring.parentElement.removeAttribute('title');
  }
}

/** Moves an element from the edge of one node to the edge of another, and then removes it. */
async function fly(element, from, to) {
  const { clientWidth, clientHeight } = byId('picture');
  const [x, y] = [(clientWidth * from.x) / 100, (clientHeight * from.y) / 100];
  const [dx, dy] = [(clientWidth * to.x) / 100 - x, (clientHeight * to.y) / 100 - y];
  const margin = isCalm() ? 0.5 : Math.min(0.4, CLEARANCE_PIXELS / Math.hypot(dx, dy));
  const translate = [margin, 1 - margin].map((share) => `${x + share * dx}px ${y + share * dy}px`);
  await element.animate({ translate, opacity: isCalm() ? [1, 1] : [0, 1, 1, 1, 1, 0] }, FLIGHT_MILLIS).finished;
  element.remove();
}
