// The picture of the cluster: its nodes, the leader, the latest quorum, and messages. Every message that moves is one that a node has
// reported. Messages are slowed down, and a link shows one request and its reply at a time.

import { byId, el, setAttribute, setHidden, setText, svg } from './dom.js';

const FLIGHT_MILLIS = 800;

/** Distance from a node's centre at which a message appears and disappears. */
const CLEARANCE_PIXELS = 48;

/** Older messages are not shown, such as those that a node replays to a new page. */
const FRESH_MICROS = 2.5e6;

const isCalm = () => matchMedia('(prefers-reduced-motion: reduce)').matches;

export class Picture {
  /** @param onStop called with a node whose acceptor the user wants to stop */
  constructor(model, onStop) {
    this.model = model;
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
      const y = count < 3 ? 46 : 18 + (62 * (1 - Math.cos(angle(at)))) / (1 + lowest);
      const button = el('button', { type: 'button', click: () => this.onStop(name) }, name);
      const note = el('span');
      const item = el('div', { class: 'node', 'data-above': y < 45 }, button, note);
      Object.assign(item.style, { left: `${x}%`, top: `${y}%` });
      const lane = el('div', { 'aria-hidden': 'true' });
      return [name, { x, y, item, button, note, lane, link: svg('line', { x1: `${x}%`, y1: `${y}%` }), isBusy: false }];
    }));
    const all = [...this.nodes.values()];
    byId('picture').replaceChildren(svg('svg', { 'aria-hidden': 'true' }, ...all.map(({ link }) => link)), ...all.flatMap(({ item, lane }) => [item, lane]));
  }

  draw() {
    const { model } = this;
    if (this.config !== model.config) {
      this.build();
    }
    const leader = this.nodes.get(model.leader()?.node);
    const { all, up } = model.acceptors();
    for (const [name, node] of this.nodes) {
      const { text, tone } = model.standing(name);
      const canStop = up.includes(name) && model.may('chaos');
      setText(node.note, text);
      setAttribute(node.item, 'data-tone', tone);
      setAttribute(node.item, 'data-leader', String(node === leader));
      setAttribute(node.button, 'aria-label', canStop ? `Stop the acceptor of ${name}` : name);
      node.button.disabled = !canStop;
      // Slowed-down messages must not outlive the acceptor that sent them.
      setHidden(node.lane, all.includes(name) && !up.includes(name));
      const isCounted = model.lastChosen?.acceptedBy.includes(name);
      setAttribute(node.link, 'class', !up.includes(name) ? 'broken' : isCounted ? 'counted' : '');
      setAttribute(node.link, 'x2', `${(leader ?? node).x}%`);
      setAttribute(node.link, 'y2', `${(leader ?? node).y}%`);
    }
    const { phase1, phase2 } = this.config.quorums;
    const tally = `${up.length} of ${all.length} can vote; quorum is ${phase2}${phase1 === phase2 ? '' : ` (${phase1} for elections)`}.`;
    if (byId('votes').textContent !== tally) {
      byId('votes').replaceChildren(...all.map((name, at) => el('i', { 'data-on': at < up.length, 'data-quorum': at === phase2 - 1 })), tally);
    }
    this.startMessages();
  }

  startMessages() {
    const { model } = this;
    for (const [name, event] of model.answers) {
      const node = this.nodes.get(name);
      if (!node?.isBusy) {
        model.answers.delete(name);
        const proposer = this.nodes.get(event.ballot?.replace(/^[^.]*\./, ''));
        if (node && proposer && proposer !== node && model.newestMicros - event.atMicros < FRESH_MICROS) {
          this.exchange(proposer, node, event.kind === 'elected' ? ['prepare', 'promise'] : ['accept', 'accepted']);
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

  async exchange(proposer, acceptor, [request, reply]) {
    acceptor.isBusy = true;
    for (const [label, from, to] of [[request, proposer, acceptor], [reply, acceptor, proposer]]) {
      await fly(acceptor.lane.appendChild(el('span', { class: `message ${label}` }, label)), from, to);
    }
    acceptor.isBusy = false;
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
