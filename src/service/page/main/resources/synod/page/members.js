// The table of members with their roles and progress, and the alerts about them.

import { ballotText } from './ballots.js';
import { byId, bytes, el, number, setAttribute, setHidden, setText } from './dom.js';
import { ROLES } from './model.js';

/** Lists the verdict and the findings of synod health; nothing while the cluster is healthy. */
function alerts(model) {
  const health = model.health();
  return health?.findings.length ? [health.summary, ...health.findings.map(({ problem, action }) => `${problem} ${action}`)] : [];
}

/** Says how a node's Paxos messages reach its peers, such as "Akka; channel to n3". */
function routes({ transport }) {
  const peers = Object.keys(transport.routes);
  const onChannel = peers.filter((peer) => transport.routes[peer].via === 'channel');
  if (onChannel.length === peers.length) {
    return peers.length === 0 ? '–' : 'channel';
  }
  return onChannel.length === 0 ? 'Akka' : `Akka; channel to ${onChannel.join(', ')}`;
}

/** The columns from Promised to Sends through. */
const FIGURES = [
  ({ promised }) => (promised ? ballotText(promised) : '–'),
  ({ slots }) => number(slots.applied),
  ({ slots }, chosen) => number(Math.max(0, chosen - slots.applied)),
  ({ disk }) => bytes(Object.values(disk.used).reduce((sum, part) => sum + part, 0)),
  ({ disk }) => bytes(disk.free),
  ({ version }) => version.release ?? '–',
  (status) => (status.transport ? routes(status) : '–'),
];

export class Members {
  /** @param onRole called with a node and a role that the user wants to stop */
  constructor(model, onRole) {
    this.model = model;
    this.onRole = onRole;
  }

  build() {
    this.config = this.model.config;
    this.rows = this.config.nodes.map(({ name, host, clientPort, roles }) => {
      const state = el('span');
      const buttons = ROLES.filter((role) => roles.includes(role))
        .map((role) => el('button', { type: 'button', class: 'role', click: () => this.onRole(name, role) }, role));
      const figures = FIGURES.map(() => el('td'));
      const row = el('tr', {}, el('th', { scope: 'row' }, name), el('td', {}, state), el('td', {}, ...buttons), ...figures, el('td', {}, `${host}:${clientPort}`));
      return { name, row, state, buttons, figures };
    });
    byId('members').tBodies[0].replaceChildren(...this.rows.map(({ row }) => row));
  }

  /** @param isLive whether the present is shown, so that roles can be stopped */
  draw(isLive) {
    const { model } = this;
    if (this.config !== model.config) {
      this.build();
    }
    const found = alerts(model);
    setHidden(byId('alerts'), found.length === 0);
    const count = model.health()?.findings.length ?? 0;
    setText(byId('alerts').firstChild, `${count} alert${count === 1 ? '' : 's'}`);
    const lines = byId('alerts').querySelector('ul');
    if (lines.textContent !== found.join('')) {
      lines.replaceChildren(...found.map((text) => el('li', {}, text)));
    }
    const chosen = Math.max(...this.rows.map(({ name }) => model.node(name).status?.slots.chosen ?? 0));
    for (const { name, state, buttons, figures } of this.rows) {
      const { text, tone } = model.standing(name);
      setText(state, text);
      setAttribute(state, 'data-tone', tone);
      for (const button of buttons) {
        const now = model.role(name, button.textContent).state;
        setAttribute(button, 'data-state', now);
        setAttribute(button, 'aria-label', `${button.textContent} of ${name}: ${now}`);
        button.disabled = !isLive || now !== 'up' || !model.may('chaos');
      }
      // Hide the last figures of a node that doesn't report, which would be mistaken for current figures.
      const status = model.contact(name) === 'heard' ? model.node(name).status : null;
      figures.forEach((cell, at) => setText(cell, status ? FIGURES[at](status, chosen) : '–'));
    }
  }
}
