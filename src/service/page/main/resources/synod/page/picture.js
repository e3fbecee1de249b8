// The picture of the cluster: its nodes, their promises, the leader, the election timers, the latest quorum, and messages. Every message is one that a node
// has reported. flights.js decides which messages are in flight.

import { byId, el, setAttribute, setHidden, setText, svg } from './dom.js';
import { FLIGHT_MILLIS, REPLIES } from './flights.js';
import { ballotOf, ballotText } from './ballots.js';

/** Distance from a node's centre at which a message appears and disappears. */
const CLEARANCE_PIXELS = 54;

const PHASES = { following: 'until it suspects the leader', asking: 'for the pre-vote', preparing: 'to collect promises' };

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
      return [name, { x, y, item, button, note, promise, ring, link: svg('line', { x1: `${x}%`, y1: `${y}%` }) }];
    }));
    const all = [...this.nodes.values()];
    [this.still, this.flying, this.heartbeats] = [0, 1, 2].map(() => el('div', { 'aria-hidden': 'true' }));
    this.shownFlight = null;
    this.shownStep = null;
    byId('picture').replaceChildren(svg('svg', { 'aria-hidden': 'true' }, ...all.map(({ link }) => link)), ...all.map(({ item }) => item),
      this.still, this.flying, this.heartbeats);
  }

  /** @param chosen the event that chose the table's last slot, if there is one */
  draw(chosen) {
    const { model, mode, step, flights } = this.player;
    if (this.config !== model.config) {
      this.build();
    }
    const leader = this.nodes.get(model.leader()?.node);
    const { all, up, unknown } = model.acceptors();
    // A new leader's lines must not show the quorum of its predecessor.
    const quorum = chosen && this.nodes.get(ballotOf(chosen.ballot).proposer) === leader ? chosen.acceptedBy : [];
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
    this.drawFlight(flights.current);
    this.drawHeartbeats(mode === 'paused' || flights.current ? undefined : leader);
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

  /** The messages disappear in the same drawing that shows their effect. */
  drawFlight(flight) {
    if (flight !== this.shownFlight) {
      this.shownFlight = flight;
      this.flying.replaceChildren();
      for (const { label, from, to } of flight?.messages ?? []) {
        if (this.nodes.has(from) && this.nodes.has(to)) {
          fly(this.flying.appendChild(el('span', { class: `message ${label}` }, label)), this.nodes.get(from), this.nodes.get(to));
        }
      }
    }
  }

  /** @param leader the node whose heartbeats are shown; undefined if there is none, or if the clock stands still */
  drawHeartbeats(leader) {
    if (!leader) {
      this.heartbeats.replaceChildren();
    }
    for (const [name, sender] of this.model.heartbeats) {
      if (leader && this.nodes.get(sender) === leader && this.nodes.has(name) && !isCalm()) {
        const dot = this.heartbeats.appendChild(el('span', { class: 'heartbeat' }));
        fly(dot, leader, this.nodes.get(name)).onfinish = () => dot.remove();
      }
    }
    this.model.heartbeats.clear();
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

/** Moves an element from the edge of one node to the edge of another, and returns the animation. */
function fly(element, from, to) {
  const { clientWidth, clientHeight } = byId('picture');
  const [x, y] = [(clientWidth * from.x) / 100, (clientHeight * from.y) / 100];
  const [dx, dy] = [(clientWidth * to.x) / 100 - x, (clientHeight * to.y) / 100 - y];
  const margin = isCalm() ? 0.5 : Math.min(0.4, CLEARANCE_PIXELS / Math.hypot(dx, dy));
  const translate = [margin, 1 - margin].map((share) => `${x + share * dx}px ${y + share * dy}px`);
  return element.animate({ translate }, { duration: FLIGHT_MILLIS, fill: 'forwards' });
}
